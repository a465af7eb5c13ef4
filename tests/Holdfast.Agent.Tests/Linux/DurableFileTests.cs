using Holdfast.Linux.Files;

namespace Holdfast.Agent.Tests.Linux;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class DurableFileTests : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly TempDirectory _folder = new("holdfast-durable-");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_write_replaces_the_file_and_leaves_no_other()
    {
        var path = Create("file", "the older content");

        DurableFile.Write(path, "new"u8, OwnerOnly);

        Assert.Equal(("new", OwnerOnly), (File.ReadAllText(path), File.GetUnixFileMode(path)));
        Assert.Equal([path], Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public void A_rename_never_replaces_a_file()
    {
        var (from, to) = (Create("from", "new"), Create("to", "old"));

        Assert.False(DurableFolder.TryRename(from, to));

        Assert.Equal(("new", "old"), (File.ReadAllText(from), File.ReadAllText(to)));
    }

    [Fact]
    public void A_file_system_that_cannot_sync_is_an_error_unless_the_caller_accepts_it()
    {
        Assert.Throws<IOException>(() => DurableFolder.Sync("/proc"));
        DurableFolder.Sync("/proc", ifSupported: true);
        Assert.Throws<IOException>(() => DurableFolder.Sync(Path.Combine(_folder.Path, "missing"), ifSupported: true));
    }

    private string Create(string name, string content)
    {
        var path = Path.Combine(_folder.Path, name);
        File.WriteAllText(path, content);
        return path;
    }
}
