// node duckdb.js QUERY INPUT OUTPUT counts the words of a text, with the "obvious" or the "best" query.
import { DuckDBInstance, version } from "@duckdb/node-api";

const queryName = process.argv[2];
const [input, output] = process.argv.slice(3).map(path => `'${path.replaceAll("'", "''")}'`);
const database = await DuckDBInstance.create(":memory:", { preserve_insertion_order: "false" });
const connection = await database.connect();
const start = process.cpuUsage();

const lines = `read_csv(${input}, columns = {'line': 'VARCHAR'}, header = false, delim = chr(1), quote = '', escape = '', auto_detect = false)`;

// The words are those of Prose.Words.
const splitWords = text =>
  String.raw`unnest(regexp_extract_all(replace(lower(${text}), '’', chr(39)), '[\pL\p{Nd}]+(?:''[\pL\p{Nd}]+)*'))`;

const queries = {
  obvious: `SELECT word, count(*) FROM (SELECT ${splitWords("line")} AS word FROM ${lines}) GROUP BY word`,
  // This one first counts the pieces between spaces, so that the regular expression runs only once
  // per different piece.
  best: `
    WITH pieces AS (SELECT unnest(string_split(line, ' ')) AS piece FROM ${lines}),
    counted AS (SELECT piece, count(*) AS times FROM pieces GROUP BY piece),
    words AS (SELECT ${splitWords("piece")} AS word, times FROM counted)
    SELECT word, sum(times) FROM words GROUP BY word`,
};
await connection.run(`COPY (${queries[queryName]}) TO ${output} (FORMAT csv, DELIMITER ' ', HEADER false)`);

const { user, system } = process.cpuUsage(start);
const peakBytes = 1024 * process.resourceUsage().maxRSS;
console.log(`cost: ${(user + system) / 1e6} ${peakBytes} DuckDB ${version().replace("v", "")}, ${queryName} query`);
