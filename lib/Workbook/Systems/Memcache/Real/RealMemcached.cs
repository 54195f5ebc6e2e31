using System.Net.Sockets;
using Workbook.Draw;

namespace Workbook.Memcache.Real;

/// <summary>
/// Leases in a real memcached, whose “meta” commands have supported them since version 1.6.
/// </summary>
public static class RealMemcached
{
    /// <summary>
    /// The lecture's late fill: c1's old value reaches the cache after c2's write. c1 misses in the
    /// cache, and goes to the database. Meanwhile c2 changes the value in the database, and tells
    /// the cache.
    /// </summary>
    /// <param name="address">
    /// The server's address, such as <c>127.0.0.1:11211</c>. If it is null, the table says how to
    /// start a server.
    /// </param>
    /// <returns>The commands and their replies, line by line.</returns>
    /// <exception cref="SocketException">No server answers at that address.</exception>
    public static Table LateFill(string? address)
    {
        var lines = address is null
            ? [("nobody", "", "", "start a memcached, and put its address into WORKBOOK_MEMCACHED: 127.0.0.1:11211")]
            : Play(address);
        return Table.Of(
            "What a real memcached says", lines, ("", line => line.Who), ("sends", line => line.Sent),
            ("answer", line => line.Answer), ("which means", line => line.Meaning));
    }

    private static List<(string Who, string Sent, string Answer, string Meaning)> Play(string address)
    {
        var colon = address.LastIndexOf(':');
        using var connection = new TcpClient(
            address[..colon], int.Parse(address[(colon + 1)..], System.Globalization.CultureInfo.InvariantCulture));
        using var reader = new StreamReader(connection.GetStream());
        using var writer = new StreamWriter(connection.GetStream()) { AutoFlush = true, NewLine = "\r\n" };
        var lines = new List<(string, string, string, string)>();
        writer.WriteLine("md k");
        reader.ReadLine();

        var first = Say("c1", "mg k c v N30", "nothing is there, and c1 may fill it");
        Say("c2", "mg k c v N30", "somebody fills it already: wait");
        Say("c2", "md k I T30", "what is there is old now");
        Say("c1", $"ms k 3 {Token(first)}\r\nold", "refused: c1's value is from before the change");
        var second = Say("c2", "mg k c v N30", "c2 may fill it");
        Say("c2", $"ms k 3 {Token(second)}\r\nnew", "done");
        Say("c1", "mg k v", "the new value");
        return lines;

        string Say(string who, string command, string meaning)
        {
            writer.WriteLine(command);
            var answer = reader.ReadLine() ?? "";
            if (answer.StartsWith("VA", StringComparison.Ordinal)) answer = $"{answer} {reader.ReadLine()}".TrimEnd();
            lines.Add((who, command.Replace("\r\n", " ", StringComparison.Ordinal), answer, meaning));
            return answer;
        }
    }

    /// <summary>Extracts the token from a miss, in the form that a set needs.</summary>
    private static string Token(string answer) => $"C{answer.Split(' ').First(word => word.StartsWith('c'))[1..]}";
}
