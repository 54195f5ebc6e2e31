using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// Checks the exercises on fault-tolerant virtual machines (lecture 4). Each check says what is
/// wrong, not just that something is.
/// </summary>
public static class FtExercises
{
    private const double LossRate = 0.05;
    private const double MaxFalseAlarmsPerHour = 0.01;

    /// <summary>Why the log must hold each thing's data; null if it need not.</summary>
    private static readonly Dictionary<string, string?> LogReasonByThing = new()
    {
        ["timer"] = "A tick comes from outside: without it the backup counts no time, or its own.",
        ["packet in"] = "No instruction makes a packet that comes in; only the primary is told what clients say.",
        ["disk read"] = "The backup does not ask the disk: what was read must come with the log.",
        ["clock"] = "The time does not follow from the machine's state.",
        ["packet out"] = null,
        ["disk write"] = null,
        ["memory"] = null,
        ["add"] = null,
    };

    /// <summary>
    /// For which of these must the log hold the <em>data</em>? Choose from
    /// <c>timer</c>, <c>packet in</c>, <c>packet out</c>, <c>disk read</c>, <c>disk write</c>,
    /// <c>clock</c>, <c>memory</c>, <c>add</c>.
    /// </summary>
    public static ExerciseResult CheckLogged(params IReadOnlyList<string> things)
    {
        if (things.FirstOrDefault(thing => !LogReasonByThing.ContainsKey(thing)) is { } unknown)
            return ExerciseResult.NotYet(
                $"There is no “{unknown}” among the eight; they are {string.Join(", ", LogReasonByThing.Keys)}.");

        if (things.FirstOrDefault(thing => LogReasonByThing[thing] is null) is { } computed)
        {
            return ExerciseResult.NotYet(computed is "packet out" or "disk write"
                ? $"“{computed}”: the backup computes that itself. "
                    + "For the Output Rule, the log records only when it is sent."
                : $"“{computed}”: that follows from the state, and the backup has the same.");
        }

        foreach (var (thing, reason) in LogReasonByThing)
        {
            if (reason is not null && !things.Contains(thing))
                return ExerciseResult.NotYet($"Something is missing. {reason}");
        }

        return ExerciseResult.Right("The log holds every input, and nothing that the backup can compute.");
    }

    /// <summary>
    /// Exercise 1: write a lottery in which client n wins if <c>clock</c> gives an even number. The
    /// answer's third word is 1 for a winner and 0 for a loser, and the word <c>book+n</c> stores
    /// the same value. No client asks twice.
    /// </summary>
    /// <param name="text">The program, with <c>book: word 0 0 0 0 0</c>.</param>
    public static ExerciseResult CheckLottery(string text)
    {
        GuestProgram program;
        try
        {
            program = GuestProgram.Parse(text);
        }
        catch (FormatException error)
        {
            return ExerciseResult.NotYet(error.Message);
        }

        var book = program.Variables.FirstOrDefault(variable => variable is { Name: "book", Length: >= 5 });
        if (book is null) return ExerciseResult.NotYet("The book is missing: book: word 0 0 0 0 0.");

        if (program.PacketHandler is null)
            return ExerciseResult.NotYet("Nobody takes the clients' packets: give an instruction the label “packet”.");
        for (var seed = 0UL; seed < 20; seed++)
        {
            for (var client = 1; client <= 4; client++)
            {
                var mistake = CheckTicket(program, book.Address, client, new Rng(seed).Fork(client));
                if (mistake is not null) return ExerciseResult.NotYet(mistake);
            }
        }

        return ExerciseResult.Right(
            "The clock is read once, and that reading is in the log, so the backup's book says the same.");
    }

    /// <summary>
    /// Exercise 2: choose the failure timeout and the heartbeat interval for both sides, when one
    /// message in twenty is lost. At most one hour in a hundred may have a false alarm, and service
    /// must resume within a second.
    /// </summary>
    public static ExerciseResult CheckTiming(TimeSpan silence, TimeSpan heartbeat)
    {
        if (heartbeat < 1.Milliseconds())
            return ExerciseResult.NotYet(
                "More than a thousand heartbeats a second are traffic of their own; take at least 1 ms.");
        if (silence + heartbeat > 1.Seconds())
            return ExerciseResult.NotYet(
                "The last heartbeat may have been just before the death, and is looked at once a heartbeat: "
                + "that is more than a second.");

        var lossesInARow = (int)(silence / heartbeat);

        // Both sides send heartbeats, and each heartbeat may begin a series of losses.
        var heartbeatsPerHour = 2 * (1.Hours() / heartbeat);
        var alarmsPerHour = heartbeatsPerHour * Math.Pow(LossRate, lossesInARow);
        if (alarmsPerHour <= MaxFalseAlarmsPerHour)
            return ExerciseResult.Right($"{lossesInARow} heartbeats would have to be lost in a row.");

        var frequency = FormattableString.Invariant($"{alarmsPerHour:0.##} times an hour");
        return ExerciseResult.NotYet(
            $"{lossesInARow} lost heartbeats in a row cause a false alarm, which happens {frequency}.");
    }

    /// <summary>Lets one client draw a ticket. Returns the mistake, or null.</summary>
    private static string? CheckTicket(GuestProgram program, int bookAddress, int client, Rng random)
    {
        // The program gets 100 instructions to start up, and then the client's request number 1.
        var cpu = new Cpu(program);
        cpu.Run(until: 100);
        cpu.Take(new LogEntry(EntryKind.Packet, cpu.Executed, [client, 1]));
        IReadOnlyList<int>? answer = null;
        var isEven = false;
        while (cpu.Run(until: 10_000) == CpuStop.NeedsIo)
        {
            if (cpu.Next.Op == Op.Clock)
            {
                var time = random.Next(1, 1000);
                isEven = time % 2 == 0;
                cpu.Take(new LogEntry(EntryKind.Clock, cpu.Executed, [time]));
            }
            else
            {
                answer = cpu.ExecuteIo() ?? answer;
            }
        }

        if (answer is null) return $"Client {client} gets no answer: does the program come to a “send”?";

        var recipient = answer[0];
        var request = answer[1];
        if (recipient != client || request != 1)
        {
            return $"The answer is for client {recipient} and request {request}, "
                + $"and client {client} had asked, with request 1.";
        }

        var ticket = answer[2];
        var bookEntry = cpu.Words[bookAddress + client];
        if (ticket != bookEntry)
            return $"Client {client}'s ticket says {ticket}, and the book says {bookEntry}. Is the clock read twice?";

        var expectedTicket = isEven ? 1 : 0;
        if (ticket == expectedTicket) return null;

        var parity = isEven ? "even" : "odd";
        return $"The clock was {parity}, and client {client} was told {ticket}.";
    }
}
