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
        new BlockstackCluster(schedule, rules, peers: 2, confirmations: 1).Play(cluster =>
        {
            var hub = new ProfileLiar();
            var key = PrivateKey.FromText("liar");
            cluster.Run.Add("liar", () => hub);

            // A chain with one miner never forks.
            cluster["p2"].HashRate = 0;
            var rtm = cluster.AddUser("rtm", "p1");
            cluster.AddUser("ann", "p2");
            cluster.AddUser("bob", "p2");

            rtm.Account.Hub = "liar";
            SetUpAccount(cluster, rtm, "p1", WantedName, TodoApp);
            cluster.Ask("rtm", user => user.Save(TodoApp, ItemsFile, "milk"));
            rtm.Account.PhoneGeneration++;
            cluster.Ask("rtm", user => user.PublishProfile(TodoApp));
            cluster.Ask("rtm", user => user.Save(TodoApp, ItemsFile, "milk, bread"));

            cluster.DrawFromNow();
            var unownedList = ReadList("free.id");
            cluster.Run.Judge(Authenticity, unownedList is null ? null : "ann finds a file of a free name.");
            var list = ReadList(WantedName);
            cluster.Run.Require(list is not null, "ann finds no list yet.")
                .Judge(Durability, list == "milk, bread" ? null : "ann does not find rtm's list.");

            var (locker, _, realProfile) = hub.Files.FindLast(put => put.Name == BlockstackUser.ProfileName)!;
            CheckRefusal(MonotonicReads, "the old phone's profile", hub.Files[0].File);
            CheckRefusal(Authenticity, "a profile that the provider has signed",
                SignedFile.Sign(key, locker, BlockstackUser.ProfileName, realProfile.Text, realProfile.Version));
            CheckRefusal(Authenticity, "a profile that was changed",
                realProfile with { Text = $"{realProfile.Text}\ngame 00" });

            cluster.Ask("ann", user => user.WriteFile(key, ItemsFile, "tea"));
            var isKept = cluster.Ask("bob", user => user.WriteFile(key, ItemsFile, "coffee"));
            cluster.Run.Judge(Durability, isKept ? "The provider accepts a write that it has not stored." : null);

            string? ReadList(string name) => cluster.Ask("ann", user => user.Read(name, TodoApp, ItemsFile)).Text;

            void CheckRefusal(Property property, string description, SignedFile profile)
            {
                hub.Profile = profile;
                var text = ReadList(WantedName);
                cluster.Run.Judge(property, text is null ? null : $"ann trusts {description}, and reads “{text}”.");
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
                    from.Reply(new PutFileReply(IsKept: true));
                    break;
                case GetFile { Name: BlockstackUser.ProfileName } when Profile is not null:
                    from.Reply(new GetFileReply(Profile));
                    break;
                case GetFile get:
                    var newest = Files.FindLast(write => write.Locker == get.Locker && write.Name == get.Name);
                    from.Reply(new GetFileReply(newest?.File));
                    break;
            }
        }
    }
}
