// node duckdb.js INPUT OUTPUT counts the words of a text.
import { DuckDBInstance, version } from "@duckdb/node-api";

const [input, output] = process.argv.slice(2).map(path => `'${path.replaceAll("'", "''")}'`);
const database = await DuckDBInstance.create(":memory:", { preserve_insertion_order: "false" });
const connection = await database.connect();

// string_split is three times as fast as a regular expression.
await connection.run(`
  COPY (
    SELECT word, count(*)
    FROM (
      SELECT unnest(string_split(line, ' ')) AS word
      FROM read_csv(${input}, columns = {'line': 'VARCHAR'}, header = false, auto_detect = false))
    GROUP BY word)
  TO ${output} (FORMAT csv, DELIMITER ' ', HEADER false)`);
console.log("DuckDB", version().replace("v", ""));
