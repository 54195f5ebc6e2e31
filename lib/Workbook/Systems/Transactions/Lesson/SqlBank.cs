using System.Data;
using System.Data.Common;
using Workbook.Check;

namespace Workbook.Transactions;

/// <summary>The write skew of lecture 11 in a real database, judged by the same checker.</summary>
public static class SqlBank
{
    /// <summary>
    /// Runs two transactions at the same time. If x is 10, T1 sets y to 0; if y is 10, T2 sets x to
    /// 0. If they ran one after the other, the second would not write. They use their own table,
    /// which is dropped afterwards.
    /// </summary>
    /// <param name="address">
    /// The provider's connection string. If it is null, the result says how to start a database.
    /// </param>
    /// <param name="openDatabase">The provider: <c>NpgsqlDataSource.Create</c>.</param>
    /// <param name="level">The isolation level.</param>
    /// <returns>The verdict on whether the two transactions are serializable.</returns>
    public static Serializability RunWriteSkew(
        string? address, Func<string, DbDataSource> openDatabase, IsolationLevel level)
    {
        var history = new TransactionRecorder();
        foreach (var key in (ReadOnlySpan<string>)["x", "y"]) history.Initially(key, "10");
        if (address is null)
        {
            return new Serializability(history.ToHistory(), isStrict: false)
            {
                Reason =
                    "there is no PostgreSQL here. Start one, and put its address into WORKBOOK_POSTGRES: \"Host=127.0.0.1;Username=postgres\".",
            };
        }

        using var database = openDatabase(address);
        var table = $"workbook_{Environment.ProcessId}";
        ExecuteCommand(database.CreateCommand(
            $"create table {table} (name text primary key, number int); insert into {table} values ('x', 10), ('y', 10)"));
        try
        {
            using var first = new Session("T1", database, level, history, table);
            using var second = new Session("T2", database, level, history, table);
            var x = first.Read("x");
            var y = second.Read("y");
            if (x == 10) first.Write("y", 0);
            if (y == 10) second.Write("x", 0);
            first.Commit();
            second.Commit();
        }
        finally
        {
            ExecuteCommand(database.CreateCommand($"drop table {table}"));
        }

        return history.ToHistory().IsSerializable();
    }

    private static void ExecuteCommand(DbCommand command)
    {
        using (command) command.ExecuteNonQuery();
    }

    /// <summary>A transaction on its own connection, which records its reads and writes.</summary>
    private sealed class Session : IDisposable
    {
        private readonly string _table;
        private readonly DbConnection _connection;
        private readonly DbTransaction _transaction;
        private readonly TransactionRecorder.Open _historyEntry;

        public Session(
            string name, DbDataSource database, IsolationLevel level, TransactionRecorder history, string table)
        {
            _table = table;
            _connection = database.OpenConnection();
            _historyEntry = history.Begin(name, name);
            _transaction = _connection.BeginTransaction(level);
        }

        public int Read(string key)
        {
            using var command = CreateCommand($"select number from {_table} where name = '{key}'");
            var number = (int)command.ExecuteScalar()!;
            _historyEntry.Read(key, $"{number}");
            return number;
        }

        public void Write(string key, int number)
        {
            _historyEntry.Write(key, $"{number}");
            ExecuteCommand(CreateCommand($"update {_table} set number = {number} where name = '{key}'"));
        }

        /// <summary>
        /// Commits. A database that finds no serial order aborts one of the two transactions.
        /// </summary>
        public void Commit()
        {
            try
            {
                _transaction.Commit();
                _historyEntry.Commit();
            }
            catch (DbException refusal) when (refusal.IsTransient)
            {
                _historyEntry.Abort();
            }
        }

        public void Dispose()
        {
            _transaction.Dispose();
            _connection.Dispose();
        }

        private DbCommand CreateCommand(string text)
        {
            var command = _connection.CreateCommand();
            command.CommandText = text;
            command.Transaction = _transaction;
            return command;
        }
    }
}
