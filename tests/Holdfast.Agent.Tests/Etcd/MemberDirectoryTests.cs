using Holdfast.Agent.Etcd;

namespace Holdfast.Agent.Tests.Etcd;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class MemberDirectoryTests
{
    [Fact]
    public void Damaged_data_is_kept_and_outlives_the_next_member()
    {
        using var state = new TempDirectory();
        var (data, now) = (Path.Combine(state.Path, "member"), DateTimeOffset.UnixEpoch);
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(data).FullName, "db"), "damaged");
        new MemberDirectory(state.Path).MarkDamaged();

        var kept = new MemberDirectory(state.Path).Clear(now);
        Directory.CreateDirectory(data);

        Assert.Null(new MemberDirectory(state.Path).Clear(now));
        Assert.Equal([kept!], Directory.GetFileSystemEntries(state.Path));
        Assert.Equal("damaged", File.ReadAllText(Path.Combine(kept!, "db")));
    }
}
