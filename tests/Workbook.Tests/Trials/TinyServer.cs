using Workbook.Trials;

namespace Workbook.Tests.Trials;

/// <summary>
/// A register behind HTTP that starts in milliseconds. <c>/put/5</c> writes, <c>/get</c> reads, and
/// <c>/ask/PORT</c> reads from another server. <c>/drop</c> adds 1 and hangs up. The server uses
/// only the Perl that every Debian has.
/// </summary>
internal static class TinyServer
{
    private const string Source = """
        use IO::Socket::INET;
        $SIG{PIPE} = "IGNORE";
        ($port, $durable) = @ARGV;
        $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$port", Listen => 50, ReuseAddr => 1) or die $!;
        $value = readlink("value") // 0;
        while ($peer = $listener->accept) {
            ($verb, $word) = <$peer> =~ m{ /(\w+)/?(\w*)} or next;
            while (<$peer>) { last if /^\r$/ }
            if ($verb eq "put") { $value = $word; $durable and symlink($word, "new") and rename("new", "value") }
            unlink "new";
            if ($verb eq "drop") { $value++; close $peer; next }
            $answer = $value;
            if ($verb eq "ask") {
                $other = IO::Socket::INET->new("127.0.0.1:$word");
                print $other "GET /get HTTP/1.0\r\n\r\n";
                $answer = (<$other>)[-1];
            }
            $status = $verb eq "fail" ? 500 : $verb eq "missing" ? 404 : 200;
            print $peer "HTTP/1.0 $status -\r\nContent-Length: " . length($answer) . "\r\n\r\n$answer";
            close $peer;
        }
        """;

    public static TimeSpan Timeout { get; } = TimeSpan.FromMinutes(2);

    public static Trial NewTrial()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && TrialProgram.IsInstalled("perl"), "Needs Linux and Perl.");
        return new();
    }

    public static Task Start(this Trial trial, string name, bool isDurable = false)
    {
        trial.Add(name, node => $"rm -f new; perl -e '{Source}' {node.Port()} {(isDurable ? 1 : 0)}");
        return trial.Answers(name);
    }

    public static Task Answers(this Trial trial, string name) =>
        trial.RunUntil(async () => await trial.Http(name).GetStringAsync("get") != "", Timeout);

    /// <summary>Runs one more client, which waits long enough for a busy machine.</summary>
    public static Task PatientClient(this Trial trial, Func<TrialClient, Task> script) => trial.Client(client =>
    {
        client.Timeout = Timeout;
        return script(client);
    });
}
