using Workbook.Check;
using Workbook.Crypto;
using Workbook.Sim;
using static Workbook.Blockstack.BlockstackProperties;

namespace Workbook.Blockstack;

/// <summary>A scenario in which a provider lies about a profile.</summary>
public static partial class BlockstackScenarios
{
    /// <summary>
    /// ann has read rtm's list after rtm changed phones. The provider then shows her the old
    /// profile, and two that rtm has not signed. She must refuse all three. Finally two machines
    /// save the same version of a file, and an honest provider must refuse the second.
    /// </summary>
    /// <param name="schedule">The seed or schedule of the run.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    public static ScenarioRun FalseProfiles(Schedule schedule, BlockstackRules? rules = null) =>
        new BlockstackCluster(schedule, rules, peers: 2, confirmations: 1).Play(names =>
        {
            var hub = new ProfileLiar();
            var key = PrivateKey.FromText("liar");
            names.Run.Add("liar", () => hub);
            names["p2"].HashRate = 0;
            var rtm = names.AddUser("rtm", "p1");
            names.AddUser("ann", "p2");
            names.AddUser("bob", "p2");
            rtm.Account.Hub = "liar";
            Settle(names, rtm, "p1", Wanted, List);
            names.Ask("rtm", user => user.Save(List, Items, "milk"));
            rtm.Account.Phone++;
            names.Ask("rtm", user => user.Publish(List));
            names.Ask("rtm", user => user.Save(List, Items, "milk, bread"));
            names.DrawFromNow()
                .Run.Judge(Authentic, Read("free.id") is null ? null : "ann finds a file of a free name.");
            var list = Read(Wanted);
            names.Run.Require(list is not null, "ann finds no list yet.")
                .Judge(Durable, list == "milk, bread" ? null : "ann does not find rtm's list.");
            var (locker, _, real) = hub.Files.FindLast(put => put.Name == BlockstackUser.ProfileName)!;
            Show(Monotonic, "the old phone's profile", hub.Files[0].File);
            Show(Authentic, "a profile that the provider has signed",
                SignedFile.Sign(key, locker, BlockstackUser.ProfileName, real.Text, real.Version));
            Show(Authentic, "a profile that was changed", real with { Text = $"{real.Text}\ngame 00" });

            names.Ask("ann", user => user.Write(key, Items, "tea"));
            var isKept = names.Ask("bob", user => user.Write(key, Items, "coffee"));
            names.Run.Judge(Durable, isKept ? "The provider accepts a write that it has not stored." : null);

            string? Read(string name) => names.Ask("ann", user => user.Read(name, List, Items)).Text;

            void Show(Property property, string what, SignedFile profile)
            {
                hub.Profile = profile;
                names.Run.Judge(property, Read(Wanted) is { } text ? $"ann trusts {what}, and reads “{text}”." : null);
            }
        });

    /// <summary>A provider that keeps every file, and can show any profile.</summary>
    private sealed class ProfileLiar : Process
    {
        public List<PutFile> Files { get; } = [];

        public SignedFile? Profile { get; set; }

        protected override void Receive(Message message, Sender from)
        {
            switch (message)
            {
                case PutFile put:
                    Files.Add(put);
                    from.Reply(new PutFileReply(true));
                    break;
                case GetFile { Name: BlockstackUser.ProfileName } when Profile is not null:
                    from.Reply(new GetFileReply(Profile));
                    break;
                case GetFile get:
                    var newest = Files.FindLast(kept => kept.Locker == get.Locker && kept.Name == get.Name);
                    from.Reply(new GetFileReply(newest?.File));
                    break;
            }
        }
    }
}
