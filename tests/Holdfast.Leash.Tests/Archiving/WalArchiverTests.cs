using Holdfast.Leash.Archiving;

namespace Holdfast.Leash.Tests.Archiving;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class WalArchiverTests : IDisposable
{
    private const string Segment = "000000010000000000000003";

    private readonly TempDirectory _data = new("holdfast-archive-");

    private string Spool => Path.Combine(_data.Path, "spool");

    [Theory]
    [InlineData(Segment)]
    [InlineData(Segment + ".partial")]
    [InlineData(Segment + ".00000028.backup")]
    [InlineData("00000002.history")]
    public void A_file_is_archived_once_with_its_time_and_a_dead_attempt_is_cleared(string name)
    {
        var file = Write($"pg_wal/{name}", "wal");
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        Write($"spool/.{name}.4711", "half");

        Assert.Equal(0, Program.Main(["archive", "--spool", Spool, file]));
        Assert.Equal(0, Program.Main(["archive", "--spool", Spool, file]));

        var copy = new FileInfo(Assert.Single(Directory.GetFiles(Spool)));
        Assert.Equal(
            (name, "wal", DateTime.UnixEpoch),
            (copy.Name, File.ReadAllText(copy.FullName), copy.LastWriteTimeUtc)
        );
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, copy.UnixFileMode);
    }

    [Theory]
    [InlineData(Segment, "spool/" + Segment, "database.archive-differs")]
    [InlineData(Segment, "holdfast/copy-of", "database.is-copy")]
    [InlineData(Segment, "spool", "database.archive-failed")]
    [InlineData("notes.history", "other", "database.archive-name")]
    public void A_refusal_fails_the_command_and_overwrites_nothing(string name, string existing, string code)
    {
        var (file, obstacle) = (Write($"pg_wal/{name}", "new"), Write(existing, "old"));

        Assert.Equal(code, Assert.Throws<ArchiveException>(() => WalArchiver.Archive(file, Spool)).Code);
        Assert.Equal(1, Program.Main(["archive", "--spool", Spool, file]));
        Assert.Equal("old", File.ReadAllText(obstacle));
    }

    public void Dispose() => _data.Dispose();

    private string Write(string name, string content)
    {
        var path = Path.Combine(_data.Path, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
        return path;
    }
}
