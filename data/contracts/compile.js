// After `npm install solc@0.8.39`, `node compile.js` writes compiled.txt, a line a contract: name, functions, what deploys it, its program.
const fs = require("fs"), solc = require("solc");
const files = fs.readdirSync(".").filter(file => file.endsWith(".sol"));
const output = JSON.parse(solc.compile(JSON.stringify({
  language: "Solidity",
  sources: Object.fromEntries(files.map(file => [file, { content: fs.readFileSync(file, "utf8") }])),
  settings: {
    evmVersion: "cancun", optimizer: { enabled: true, runs: 200 }, metadata: { appendCBOR: false, bytecodeHash: "none" },
    outputSelection: { "*": { "*": ["evm.bytecode.object", "evm.deployedBytecode.object", "evm.methodIdentifiers"] } },
  },
})));
for (const error of output.errors ?? []) console.error(error.formattedMessage);
const lines = Object.values(output.contracts).flatMap(file => Object.entries(file)).map(([name, { evm }]) =>
  [name, Object.keys(evm.methodIdentifiers).join(" "), evm.bytecode.object, evm.deployedBytecode.object].join("|"));
fs.writeFileSync("compiled.txt", lines.join("\n") + "\n");
