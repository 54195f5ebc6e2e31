// node duckdb.js INPUT OUTPUT counts the words of a text.
import { DuckDBInstance, version } from "@duckdb/node-api";

const [input, output] = process.argv.slice(2).map(path => `'${path.replaceAll("'", "''")}'`);
const database = await DuckDBInstance.create(":memory:", { preserve_insertion_order: "false" });
const connection = await database.connect();
const start = process.cpuUsage();

// The words are those of Prose.Words. The query first counts the pieces between spaces, so that
// the regular expression runs only once per different piece.
await connection.run(String.raw`
  COPY (
    WITH pieces AS (
      SELECT unnest(string_split(line, ' ')) AS piece
      FROM read_csv(${input}, columns = {'line': 'VARCHAR'}, header = false, delim = chr(1), quote = '', escape = '', auto_detect = false)),
    counted AS (SELECT piece, count(*) AS times FROM pieces GROUP BY piece),
    words AS (
      SELECT unnest(regexp_extract_all(replace(lower(piece), '’', chr(39)), '[\pL\p{Nd}]+(?:''[\pL\p{Nd}]+)*')) AS word, times
      FROM counted)
    SELECT word, sum(times) FROM words GROUP BY word)
  TO ${output} (FORMAT csv, DELIMITER ' ', HEADER false)`);

const { user, system } = process.cpuUsage(start);
const peakBytes = 1024 * process.resourceUsage().maxRSS;
console.log(`cost: ${(user + system) / 1e6} ${peakBytes} DuckDB ${version().replace("v", "")}`);
