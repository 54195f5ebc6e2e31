// node ethereumjs.js INPUT OUTPUT deploys and runs one contract per line (EvmLoops.cs).
import { readFileSync, writeFileSync } from "node:fs";
import { Common, Hardfork, Mainnet } from "@ethereumjs/common";
import { createEVM } from "@ethereumjs/evm";
import { bytesToUnprefixedHex, hexToBytes } from "@ethereumjs/util";

const [input, output] = process.argv.slice(2);
const evm = await createEVM({ common: new Common({ chain: Mainnet, hardfork: Hardfork.Cancun }) });
const results = [];
for (const line of readFileSync(input, "utf8").trim().split("\n")) {
  const [name, code] = line.split(" "), gasLimit = 1_000_000_000n;
  const made = await evm.runCode({ code: hexToBytes(`0x${code}`), gasLimit });
  const result = await evm.runCode({ code: made.returnValue, gasLimit });
  results.push(`${name} ${result.executionGasUsed} gas, returns ${bytesToUnprefixedHex(result.returnValue)}`);
}

writeFileSync(output, results.join("\n"));
const installed = new URL("node_modules/@ethereumjs/evm/package.json", import.meta.url);
console.log("ethereumjs", JSON.parse(readFileSync(installed, "utf8")).version);
