using Workbook.Check;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;
using static Workbook.ZooKeeper.ZooKeeperLabels;

namespace Workbook.ZooKeeper;

/// <summary>ZooKeeper's pictures.</summary>
public static class ZooKeeperPictures
{
    /// <summary>
    /// Draws a server's copy of the tree, with each znode's data and version. Ephemeral znodes are
    /// marked.
    /// </summary>
    /// <param name="zk">The cluster.</param>
    /// <param name="server">
    /// The server whose tree is drawn. When left out, it is the leader, or else any running server.
    /// </param>
    public static BoxDiagram Tree(this ZooKeeperCluster zk, NodeId? server = null)
    {
        var tree = zk.Server(server ?? zk.Raft.Leader?.Self ?? zk.Up.First().Self).Tree;
        var (boxes, links) = (new List<DiagramBox>(), new List<DiagramLink>());
        var row = 0;
        Add("/", 0);
        return new BoxDiagram("The tree", boxes, links) { Layout = BoxLayout.Tree };

        // A znode is drawn beside its first child, and its other children go below that one.
        void Add(string path, int depth)
        {
            var (znode, name) = (tree[path]!, path == "/" ? "/" : path[path.LastIndexOf('/')..]);
            boxes.Add(new DiagramBox(path, depth, row)
            {
                Label = name.Length > 10 ? $"…{name[^9..]}" : name,
                Detail = Short(znode.Data),
                Hint = $"{path}, version {znode.Version}{(znode.Owner > 0 ? $", of session {znode.Owner}" : "")}",
                Hue = znode.Owner > 0 ? 1 : null,
                Accent = znode.Owner > 0 ? Accent.Strong : Accent.Normal,
                Meaning = znode.Owner > 0 ? "ephemeral: deleted when its session ends" : "regular",
            });
            if (depth > 0) links.Add(new(ZnodeTree.Parent(path), path));
            foreach (var (place, child) in tree.Children(path).Index())
            {
                if (place > 0) row++;
                Add(path == "/" ? $"/{child}" : $"{path}/{child}", depth + 1);
            }
        }
    }

    /// <summary>Each server's final data and version for each path.</summary>
    public static Table Versions(this ScenarioRun run)
    {
        var trees = new Dictionary<string, ZnodeTree>();
        foreach (var node in run.Run.Nodes)
        {
            if (node.Process is Replica { Service: ZooKeeperServer server }) trees.Add(node.Id.Name, server.Tree);
        }

        var paths = trees.Values.SelectMany(tree => tree.Znodes.Keys)
            .Distinct()
            .Where(path => path != "/")
            .Order(StringComparer.Ordinal);
        var columns = trees.Select(server => (server.Key, (Func<string, object?>)(path =>
            server.Value[path] is { } znode ? $"{znode.Data}, version {znode.Version}" : "–")));
        return Table.Of("What the servers have", paths, [("", path => path), .. columns]);
    }
}
