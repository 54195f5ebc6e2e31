// node ethereumjs.js INPUT OUTPUT runs one published program per line, at the prices of 2015.
import { readFileSync, writeFileSync } from "node:fs";
import { Common, Hardfork, Mainnet } from "@ethereumjs/common";
import { createEVM } from "@ethereumjs/evm";
import { bytesToUnprefixedHex, hexToBytes } from "@ethereumjs/util";

const [input, output] = process.argv.slice(2);
const evm = await createEVM({ common: new Common({ chain: Mainnet, hardfork: Hardfork.Chainstart }) });
const results = [];
for (const line of readFileSync(input, "utf8").trim().split("\n")) {
  const { name, exec: { code, data, gas } } = JSON.parse(line);
  const result = await evm.runCode({ code: hexToBytes(code), data: hexToBytes(data), gasLimit: BigInt(gas) });
  results.push(`${name} ${result.executionGasUsed} gas, returns ${bytesToUnprefixedHex(result.returnValue)}`);
}

writeFileSync(output, results.join("\n"));
const installed = new URL("node_modules/@ethereumjs/evm/package.json", import.meta.url);
console.log("ethereumjs", JSON.parse(readFileSync(installed, "utf8")).version);
