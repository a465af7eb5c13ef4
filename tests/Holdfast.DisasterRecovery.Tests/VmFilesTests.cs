using Holdfast.DisasterRecovery.Tests.Steps;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Linux.Files;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class VmFilesTests : IDisposable
{
    private readonly TempDirectory _directory = new();
    private readonly string[] _files;
    private readonly VmFiles _vm;

    public VmFilesTests()
    {
        _files = [_directory["a.raw"], _directory["sub/b.raw"]];
        _vm = new(_files, new SkippingTimeProvider(() => { }));
        foreach (var file in _files)
        {
            Write(VmFiles.PathIn("new", file), "restored");
            Write(file, "present");
        }
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task An_interrupted_replacement_is_completed_and_keeps_the_present_files(int renames)
    {
        VmFiles.DirectoriesOf(_files, "old").ForEach(directory => Directory.CreateDirectory(directory));
        var moves = _files
            .Select(file => (From: file, To: VmFiles.PathIn("old", file)))
            .Concat(_files.Select(file => (From: VmFiles.PathIn("new", file), To: file)));
        foreach (var (from, to) in moves.Take(renames))
            File.Move(from, to);

        await _vm.ReplaceAsync("new", "old", default);

        Assert.All(_files, file => Assert.Equal("restored", File.ReadAllText(file)));
        Assert.All(_files, file => Assert.Equal("present", File.ReadAllText(VmFiles.PathIn("old", file))));
        Assert.DoesNotContain(VmFiles.DirectoriesOf(_files, "new"), Directory.Exists);
    }

    [Fact]
    public async Task No_file_changes_while_one_is_in_use()
    {
        using var qemu = File.OpenHandle(_files[1], share: FileShare.ReadWrite);
        Assert.True(RecordLock.TryShare((int)qemu.DangerousGetHandle(), start: 100, length: 2));

        await AssertRefusedAsync("recover.file-in-use", () => _vm.ReplaceAsync("new", "old", default));
        await AssertRefusedAsync("recover.file-in-use", () => _vm.EraseAsync(default));
    }

    [Fact]
    public async Task No_file_changes_if_a_restored_one_is_gone()
    {
        File.Delete(VmFiles.PathIn("new", _files[1]));

        await AssertRefusedAsync("recover.files-changed", () => _vm.ReplaceAsync("new", "old", default));
    }

    [Fact]
    public async Task What_another_recovery_has_kept_is_not_overwritten()
    {
        Write(VmFiles.PathIn("old", _files[0]), "earlier");

        await AssertRefusedAsync("recover.files-changed", () => _vm.ReplaceAsync("new", "old", default));

        Assert.Equal("earlier", File.ReadAllText(VmFiles.PathIn("old", _files[0])));
    }

    private static void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }

    private async Task AssertRefusedAsync(string code, Func<Task> change)
    {
        Assert.Equal(code, (await Assert.ThrowsAsync<HoldfastException>(change)).Code);
        Assert.All(_files, file => Assert.Equal("present", File.ReadAllText(file)));
    }
}
