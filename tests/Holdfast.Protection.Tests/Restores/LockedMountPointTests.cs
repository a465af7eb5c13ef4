using Holdfast.Protection.Backups;
using Holdfast.Protection.Restores;
using Holdfast.Protection.Tests.Trees;

namespace Holdfast.Protection.Tests.Restores;

[Collection(nameof(ResticCollection))]
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class LockedMountPointTests(ResticVault vault)
{
    [RootTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_passes_a_locked_mount_point_unless_it_has_files_for_it(bool hasFiles)
    {
        using var target = new TempDirectory();
        var source = vault.NewFolder("source");
        Directory.CreateDirectory($"{source}/srv/data");
        if (hasFiles)
            await File.WriteAllTextAsync($"{source}/srv/data/file", "invoices");
        TestProcess.Run("chattr", "+i", target.CreateSubdirectory("srv/data").FullName).Succeeded();
        var backup = await vault.BackupAsync(source, "srv");
        await vault.Vault.LoadIndexAsync(default);
        List<FileIssue> issues = [];
        var request = new RestoreRequest
        {
            Tree = backup.Tree,
            Target = target.Path,
            OnIssue = issues.Add,
        };

        await new TreeRestore(new VaultRestoreSource(vault.Vault), TimeProvider.System).RunAsync(request, default);

        Assert.Equal(hasFiles ? "/srv/data/file" : "", string.Concat(issues.Select(issue => issue.Path)));
    }
}
