using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Vault.Snapshots;
using static Holdfast.Protection.Tests.Databases.FileBackupLab;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class ChangingFileTests
{
    [Theory]
    [InlineData("a ab abc abcd abcde abcdef abcdefg abcdefgh", "a", false)]
    [InlineData("aaaa bbb cc", "cc", false)]
    [InlineData("a bb ccc dddd eeeee ffffff ggggggg hhhhhhhh", "ggggggg", true)]
    public async Task A_file_is_read_again_and_named_if_it_does_more_than_grow(
        string versions,
        string saved,
        bool isNamed
    )
    {
        await using var lab = await CreateAsync();
        var folder = Directory.CreateDirectory(lab.PathOf("data")).FullName;
        var contents = new Queue<string>(versions.Split(' '));
        lab.OnData = WriteNext;
        WriteNext();

        var backup = await lab.BackUpAsync(Request(folder));

        var facts = SourceAudit.Mark(NewSnapshot.Of(DateTimeOffset.UnixEpoch, backup.Tree, null), backup, []).Facts;
        Assert.Equal(isNamed ? [$"{folder}/file"] : [], SnapshotFacts.Parse(facts.Format()).ChangedFiles);
        Assert.Equal(
            saved,
            await File.ReadAllTextAsync($"{await lab.RestoreDirectoryAsync(backup.Tree, folder)}/file")
        );

        void WriteNext()
        {
            if (contents.TryDequeue(out var content))
                File.WriteAllText($"{folder}/file", content);
        }
    }
}
