using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Client;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Tests;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class NodeTableTests
{
    private const int Files = 30_000;

    [Fact]
    public void A_file_keeps_its_own_node_until_all_its_lookups_are_forgotten()
    {
        var (table, random) = (new NodeTable(), new Random(1));
        Dictionary<FileId, (ulong Node, ulong Lookups)> known = [];
        HashSet<ulong> used = [0, FuseFileSystem.RootNode];
        for (var step = 0; step < 10 * Files; step++)
        {
            // Four files share each signature, so that chains form.
            var number = (ulong)random.Next(Files);
            var file = new FileId(number, 1, number / 4 * 7919);
            var isKnown = known.TryGetValue(file, out var entry);
            if (isKnown && random.Next(2) == 0)
            {
                var lookups = (ulong)random.Next((int)entry.Lookups) + 1;
                table.Forget(entry.Node, lookups);
                known[file] = (entry.Node, entry.Lookups - lookups);
                if (lookups == entry.Lookups)
                    Assert.True(known.Remove(file) && used.Remove(entry.Node));
                continue;
            }

            var node = table.Add(file);
            Assert.True(isKnown ? node == entry.Node : used.Add(node));
            known[file] = (node, entry.Lookups + 1);
        }

        Assert.All(known, pair => Assert.Equal(pair.Key, table[pair.Value.Node]));
        Assert.Equal(default, table[FuseFileSystem.RootNode]);
        Assert.InRange(used.Max(), 10_000ul, Files + 1ul);
    }
}
