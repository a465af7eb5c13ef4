using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class DataLinksTests : IDisposable
{
    private static readonly FileOwner OtherUser = new(54321, 54321);
    private readonly TempDirectory _root = new("holdfast-links-");

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("../missing", "does not exist")]
    [InlineData(".", "forms a loop")]
    [InlineData("../foreign", "does not belong to the database user")]
    public void An_unusable_symlink_is_reported_and_fails_the_backup_if_it_holds_tables(string target, string cause)
    {
        _root.CreateSubdirectory("foreign");
        var source = new BackupSource("/data") { ReadFrom = _root.CreateSubdirectory("data").FullName };
        List<string> warnings = [];
        var links = new DataLinks(OtherUser, warnings);

        File.CreateSymbolicLink(Path.Combine(source.ReadFrom, "notes"), target);
        Assert.Single(links.Expand(source));
        Assert.Contains(cause, Assert.Single(warnings), StringComparison.Ordinal);

        File.CreateSymbolicLink(Path.Combine(source.ReadFrom, "base"), target);
        Assert.Equal("database.link-unusable", Assert.Throws<HoldfastException>(() => links.Expand(source)).Code);
    }
}
