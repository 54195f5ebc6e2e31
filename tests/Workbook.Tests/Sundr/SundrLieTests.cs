using Workbook.Sim;
using Workbook.Sundr;

namespace Workbook.Tests.Sundr;

/// <summary>Lies that are made of true signatures, and that a careless user would accept.</summary>
public sealed class SundrLieTests
{
    [Fact]
    public void The_seed_that_listed_a_certificate_twice_is_fork_consistent() =>
        Assert.Null(SundrScenarios.EveryLie(5000557).Message);

    [Theory, InlineData(1), InlineData(2)]
    public void An_old_certificate_does_not_count_as_a_new_operation(int copies)
    {
        var files = new SundrCluster().Write("B", "f", "1").RunFor(10.Milliseconds());
        var old = files.Server.Declarations[("B", 1)].Certificate;
        var state = copies == 1 ? files.Server.StateFor("C").With(old) : new SundrState().With(old).With(old);

        Assert.Equal("C refuses: B-1 is not B's next operation.", files.Show(state, "C").Read("C", "B/f"));
    }

    [Fact]
    public void Two_pending_writes_cannot_change_places()
    {
        var files = new SundrCluster(groups: "g: A B").Write("A", "g/f", "old").Crash("A").Write("B", "g/f", "new");
        var state = files.Server.StateFor("C");
        files.Restart("A").Show(state with { Pending = state.Pending.Reverse() }, "C");

        Assert.Equal("C refuses: B has seen A-1, which is listed as later.", files.Read("C", "g/f"));
    }

    [Fact]
    public void A_pending_change_cannot_take_the_number_of_a_dropped_directory()
    {
        var files = new SundrCluster(groups: "g: A B").Write("A", "g/x", "1").RunFor(1.Seconds());
        var state = files.Server.StateFor("C");
        var pending = files.Write("B", "g/y", "1").Server.Declarations[("B", 1)].Certificate;
        files.Show((state with { Latest = state.Latest.Remove("g") }).With(pending), "C");

        Assert.Equal("C refuses: A has seen more changes in g than there are.", files.Read("C", "g/x"));
    }

    [Fact]
    public void A_crash_does_not_move_a_finished_write_behind_a_later_read()
    {
        var played = new SundrCluster(users: "A B").Play(files =>
        {
            files.Write("A", "f", "1").Crash("A").Show(new SundrState(), "A", "B");
            Assert.Equal("(there is no such file)", files.Read("B", "A/f"));
            files.RunFor(10.Milliseconds()).Restart("A").RunFor(100.Milliseconds());
            Assert.StartsWith("B refuses", files.Read("B", "A/f"));
        });

        Assert.Null(played.Message);
    }

    [Fact]
    public void A_user_is_not_shown_a_vector_that_is_ahead_of_its_own()
    {
        var files = new SundrCluster(users: "A B").Write("A", "f", "1");
        var (state, open) = (files.Server.StateFor("B"), files.Server.Declarations[("A", 1)]);
        var ahead = open with { Expected = open.Expected with { Vector = VersionVector.Parse("A-1 B-2") } };

        Assert.EndsWith("conflict.", files.Show(state with { Pending = [ahead] }, "B").Read("B", "B/f"));
    }

    [Fact]
    public void A_pending_operation_must_name_what_the_others_have_signed()
    {
        var files = new SundrCluster(users: "A B").Write("B", "f", "1").RunFor(10.Milliseconds()).Write("A", "f", "1");
        var (state, open) = (files.Server.StateFor("B"), files.Server.Declarations[("A", 1)]);
        var wrong = open with { Expected = open.Expected with { Pending = [new("B", 1, "other")] } };

        Assert.EndsWith("something else.", files.Show(state with { Pending = [wrong] }, "B").Read("B", "B/f"));
    }

    [Fact]
    public void A_forged_certificate_is_refused()
    {
        var files = new SundrCluster().Show(new SundrState().With(new UpdateCertificate("A", 1, null)), "B");

        Assert.Equal("B refuses: A has not declared this.", files.Read("B", "A/f"));
    }

    [Fact]
    public void A_signed_structure_cannot_be_cut_into_other_fields()
    {
        var files = new SundrCluster(groups: "g: A").Write("A", "f", "1").Write("A", "g/f", "1").RunFor(1.Seconds());
        var (state, real) = (files.Server.StateFor("B"), files.Server.SignedStructures[^1]);
        var tables = new Dictionary<string, string> { [$"A {real.Tables["A"]}, g"] = real.Tables["g"] };
        var recut = real with { Tables = tables };
        files.Show(state with { Latest = state.Latest.SetItem("A", recut) }, "B");

        Assert.Equal(real.Text, recut.Text);
        Assert.Equal("B refuses: A has not signed this.", files.Read("B", "A/f"));
    }

    [Theory]
    [InlineData(0, "A/f no", "entry")]
    [InlineData(1, "A/f", "(read)")]
    public void A_signed_line_cannot_be_cut_into_other_fields(int line, string path, string contents)
    {
        var files = new SundrCluster(SundrDesign.StrawMan).Write("A", "f", "no entry");
        files.Read("A", "f");
        var log = files.Server.StateFor("B").Log;
        files.Show(new() { Log = log.SetItem(line, log[line] with { Path = path, Contents = contents }) }, "B");

        Assert.StartsWith("B refuses: A's signature", files.Read("B", "A/f"));
    }

    [Theory]
    [InlineData(SundrDesign.StrawMan, "A/f")]
    [InlineData(SundrDesign.StrawMan, "g/f")]
    [InlineData(SundrDesign.Concurrent, "A/f")]
    [InlineData(SundrDesign.Concurrent, "g/f")]
    public void An_outsiders_write_is_refused_in_every_design(SundrDesign design, string path)
    {
        var files = new SundrCluster(design, "A M", "g: A", intruder: "M").Write("M", path, "fake").Crash("M");

        Assert.EndsWith("without being a member.", files.Read("A", path));
    }

    [Theory, InlineData("A"), InlineData("B")]
    public void An_intruder_who_breaks_no_rule_excuses_no_false_alarm_and_no_stale_read(string reader)
    {
        Assert.NotNull(FindBrokenProperty(intruder: null));
        Assert.Equal(FindBrokenProperty(intruder: null), FindBrokenProperty(intruder: "M"));

        string? FindBrokenProperty(string? intruder) =>
            new SundrCluster(users: "A B M", intruder: intruder).Play(files =>
            {
                files.Write("M", "f", "mine").Write("A", "f", "new").Read("M", "A/f");

                // The cluster misses this lie, so it looks like a bug of an honest server.
                files.RunFor(1.Seconds()).Server.Show(new SundrState(), [reader]);
                files.Read(reader, "A/f");
            }).Property;
    }

    [Fact]
    public void A_user_who_has_stopped_frees_the_lock_after_a_crash()
    {
        var files = new SundrCluster(SundrDesign.Serialized, "A B").Write("A", "f", "1").RunFor(1.Seconds());
        files.Show(new SundrState(), "A", "B").Do("A", user => user.Write("f", "2"));
        files.Run.RunUntil(() => files.Server.LockHolderFor("A") == "A", 1.Seconds());
        files.CutOneWay("A", "server");
        files.RunFor(100.Milliseconds()).Crash("A").Heal().Restart("A");

        Assert.NotNull(files.User("A").DetectedLie);
        Assert.StartsWith("B refuses", files.Read("B", "B/f"));
    }

    [Fact]
    public void A_user_who_finds_a_lie_while_it_recovers_does_not_begin_its_next_operation()
    {
        var files = new SundrCluster(users: "A B").Write("A", "f", "1").RunFor(1.Seconds());
        files.Run.Network.Hold(held => held.Message is Update);
        files.Do("A", user => user.Write("f", "2")).RunFor(100.Milliseconds()).Crash("A").Run.Network.Hold(null);

        files.Show(new SundrState(), "A").Restart("A");

        Assert.StartsWith("A refuses: its own last vector", files.Read("A", "f"));
        Assert.DoesNotContain(("A", 3), files.RunFor(1.Seconds()).Server.Declarations.Keys);
    }

    [Fact]
    public void A_reader_does_not_wait_for_a_writer_who_has_stopped()
    {
        var files = new SundrCluster(users: "A B").Write("A", "f", "1").RunFor(1.Seconds());
        files.Show(new SundrState(), "A").AttemptWrite("A", "f", "2").RunFor(1.Seconds());
        files.Show(files.Server.StateFor("B").With(files.Server.Declarations[("A", 2)].Certificate), "B");

        Assert.Equal("B refuses: A has not signed its write.", files.Read("B", "A/f"));
    }

    [Fact]
    public void A_write_that_its_user_refuses_is_reported()
    {
        var files = new SundrCluster().Write("A", "f", "1").RunFor(1.Seconds()).Show(new SundrState(), "A");

        Assert.Throws<InvalidOperationException>(() => files.Write("A", "f", "2"));
        Assert.NotNull(files.User("A").DetectedLie);
    }

    [Fact]
    public void Users_find_a_fork_without_the_server()
    {
        var files = new SundrCluster().Fork("B").Write("A", "f", "1").Write("B", "f", "1");

        files.Crash("server").RunFor(1.Seconds());

        Assert.Contains("forked", files.CompareOutOfBand("A", "B"), StringComparison.Ordinal);
    }

    [Fact]
    public void Users_without_vectors_do_not_conclude_that_all_is_well()
    {
        var files = new SundrCluster(SundrDesign.StrawMan).Fork("B").Write("A", "f", "1").Write("B", "f", "1");

        Assert.Throws<InvalidOperationException>(() => files.CompareOutOfBand("A", "B"));
    }
}
