using System.Globalization;
using Holdfast.Reliability.Tests.Programs;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Xunit.Abstractions;

namespace Holdfast.Reliability.Tests.Comparison;

/// <summary>restic and we work in turns on the same trees and vaults, killed now and then. Whatever one of them makes, finds or restores otherwise than the other is a defect, or written down in docs/design.</summary>
internal sealed class Referee : IDisposable
{
    private const int MostSnapshots = 12;
    private const string Zone = "TZ";

    // restic writes times in local time; before these zones were there it writes another instant, so the tree has no such dates.
    private static readonly string[] Zones = ["UTC", "Europe/Berlin", "America/New_York", "Asia/Tokyo"];

    private readonly string? _zone = Environment.GetEnvironmentVariable(Zone);
    private readonly string _folder = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), $"holdfast-referee-{Environment.ProcessId}.0")).FullName; // No pattern fits it, or what is in it.
    private readonly Random _random;
    private readonly ITestOutputHelper _output;
    private readonly AnyTree _tree;
    private readonly Dictionary<string, BlobId> _trees = [];
    private readonly Dictionary<BlobId, SortedDictionary<string, string>> _pictures = [];
    private readonly HashSet<string> _disturbed = [];
    private VaultFolder _main;
    private VaultFolder _second;

    public Referee(int seed, ITestOutputHelper output)
    {
        (_random, _output) = (new(seed), output);
        _tree = new(this["source.0"], _random);
        (_main, _second) = (new(this["main"]), new(this["second"]));
        Environment.SetEnvironmentVariable(Zone, Zones[_random.Next(Zones.Length)]); // Both programs get it.
    }

    private string this[string name] => Path.Combine(_folder, name);

    public async Task PrepareAsync()
    {
        await _main.InitAsync();
        await _second.InitAsync(await _main.PolynomialAsync());
        await File.WriteAllTextAsync(this["password"], Tools.Password);
        _tree.Mount();
        _tree.Change(60);
    }

    /// <summary>Something changes, both back it up, and then one thing more is done to the vault.</summary>
    public async Task RoundAsync(int number)
    {
        _tree.Change(_random.Next(1, 30));
        await BackUpAsync();
        var what = _random.Next(9) switch
        {
            0 or 1 => await RestoreAsync(),
            2 => await RestoreOverAsync(),
            3 => await ForgetAndPruneAsync(),
            4 => await CopyAsync(),
            5 => await LoseIndexAsync(),
            6 => await KillAsync(),
            7 => await DisturbAsync(),
            _ => await CheckAsync(_main),
        };
        _output.WriteLine($"{number}: {what}");
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(Zone, _zone);
        _tree.Dispose();
        Remove(_folder);
    }

    private async Task BackUpAsync()
    {
        string[] left = _random.Next(6) switch { 0 => ["--exclude", _tree.AnyPattern(), "--exclude", _tree.AnyPattern()], 1 => ["--one-file-system"], _ => [] };
        var before = (await _main.SnapshotsAsync()).Select(snapshot => snapshot.Id).ToHashSet();
        var isOursFirst = _random.Next(2) == 0;
        if (isOursFirst) await Tools.SucceedAsync(["backup", "--vault", _main.Path, .. left, _tree.Path]);
        await Tools.ResticAsync(_main.Path, ["backup", .. left, _tree.Path]);
        if (!isOursFirst) await Tools.SucceedAsync(["backup", "--vault", _main.Path, .. left, _tree.Path]);

        var made = (await _main.SnapshotsAsync()).Where(snapshot => !before.Contains(snapshot.Id)).ToList();
        Assert.Equal(2, made.Count);
        var (first, second) = made[0].ProgramVersion is { Length: > 0 } ? (made[0], made[1]) : (made[1], made[0]);
        await using var opened = await OpenedVault.OpenAsync(_main);
        // Of the source alone: others write to the directories above it.
        var (ours, theirs) = (await opened.TreeOfAsync(first, _tree.Path), await opened.TreeOfAsync(second, _tree.Path));
        if (ours != theirs) Assert.Fail($"The trees differ{(isOursFirst ? "; we were first" : "")}. {string.Join(' ', left)}\n{await opened.DifferenceAsync(theirs, ours)}\nafter\n{_tree.Script}");
        _trees[first.Id] = _trees[second.Id] = ours;
        if (left.Length == 0) _pictures[ours] = TreePicture.Of(_tree.Path);
    }

    private async Task<string> RestoreAsync()
    {
        var (vault, snapshot) = await AnyAsync();
        await RestoreAsync(vault, snapshot);
        return "restored by both";
    }

    private async Task RestoreAsync(VaultFolder vault, Snapshot snapshot)
    {
        var target = this["restored"];
        await Tools.SucceedAsync("restore", "--vault", vault.Path, "--target", target, snapshot.Id);
        var (ours, comparable) = (TreePicture.Of(target + _tree.Path), TreePicture.Of(target + _tree.Path, namesOfLinks: false));
        Remove(target);
        await Tools.ResticAsync(vault.Path, "restore", snapshot.Id, "--target", target);
        var theirs = TreePicture.Of(target + _tree.Path, namesOfLinks: false);
        Remove(target);
        if (PictureOf(snapshot) is { } expected) ExpectSame(expected, ours, "Our restore differs from what was backed up");
        if (_disturbed.Contains(snapshot.LastingId)) await VerifyAndRemoveChangedLinksAsync(vault, snapshot, comparable, theirs);
        ExpectSame(theirs, comparable, "Our restore differs from restic's");
    }

    /// <summary>restic 0.14 links such names by inode alone, and deletes one that it has already written. The vault decides instead.</summary>
    private async Task VerifyAndRemoveChangedLinksAsync(VaultFolder vault, Snapshot snapshot, SortedDictionary<string, string> ours, SortedDictionary<string, string> theirs)
    {
        await using var opened = await OpenedVault.OpenAsync(vault);
        foreach (var (path, node) in await opened.ChangedLinksAsync(await opened.TreeOfAsync(snapshot, _tree.Path)))
        {
            Assert.EndsWith(await opened.HashAsync(node), ours[path], StringComparison.Ordinal);
            _output.WriteLine($"A hard link changed during the backup. restic {(theirs.Remove(path) ? "restored" : "lost")} {ByteText.ToPrintable(path)}.");
            ours.Remove(path);
        }
    }

    /// <summary>Over what another snapshot has left there.</summary>
    private async Task<string> RestoreOverAsync()
    {
        var (vault, snapshot) = await AnyAsync();
        var target = this["kept"];
        if (snapshot.Excludes is [_, ..])
        {
            var (kept, failed) = await MirrorCheck.RunAsync(vault.Path, snapshot.Id, _tree.Path, target, this["empty"]);
            Remove(this["empty"]);
            return $"restored around {kept.Length} excluded files, which blocked {failed.Length} others";
        }

        await Tools.SucceedAsync("restore", "--vault", vault.Path, "--target", target, "--delete", snapshot.Id);
        if (PictureOf(snapshot) is { } expected) ExpectSame(expected, TreePicture.Of(target + _tree.Path), "A restore over something else differs from what was backed up");
        return "restored over another";
    }

    private async Task<string> ForgetAndPruneAsync()
    {
        var (isForgetOurs, isPruneOurs) = (_random.Next(2) == 0, _random.Next(2) == 0);
        var keep = _random.Next(1, MostSnapshots).ToString(CultureInfo.InvariantCulture);
        if (isForgetOurs) await Tools.SucceedAsync("vault", "forget", "--vault", _main.Path, "--keep-last", keep);
        else await ResticAloneAsync("forget", "--keep-last", keep);
        string[] options = _random.Next(3) switch { 0 => ["--max-unused", "0"], 1 => ["--repack-small"], _ => [] };
        if (isPruneOurs) await Tools.SucceedAsync(["vault", "prune", "--vault", _main.Path, .. options]);
        else await ResticAloneAsync(["prune", .. options]);
        await CheckAsync(_main);
        return $"forgotten by {Who(isForgetOurs)}, pruned by {Who(isPruneOurs)}";
    }

    private async Task<string> CopyAsync()
    {
        var isOurs = _random.Next(2) == 0;
        if (isOurs) await Tools.SucceedAsync("vault", "copy", "--vault", _second.Path, "--from-vault", _main.Path, "--from-password-file", this["password"]);
        else await Tools.ResticAsync(_second.Path, "copy", "--from-repo", _main.Path, "--from-password-file", this["password"]);
        var there = (await _second.SnapshotsAsync()).Select(snapshot => snapshot.Tree).ToHashSet();
        Assert.Superset((await _main.SnapshotsAsync()).Select(snapshot => snapshot.Tree).ToHashSet(), there);
        await CheckAsync(_second);
        return $"copied by {Who(isOurs)}";
    }

    private async Task<string> LoseIndexAsync()
    {
        var isOurs = _random.Next(2) == 0;
        var files = _main.Files("index");
        foreach (var file in files.Where(_ => _random.Next(2) == 0)) File.Delete(file);
        if (isOurs) await Tools.SucceedAsync("vault", "repair", "index", "--apply", "--vault", _main.Path);
        else await ResticAloneAsync("rebuild-index");
        await CheckAsync(_main);
        return $"{files.Length - _main.Files("index").Intersect(files).Count()} index files lost, made anew by {Who(isOurs)}";
    }

    private async Task<string> KillAsync()
    {
        var command = _random.Next(3) switch
        {
            0 => ["backup", "--vault", _main.Path, _tree.Path, this["main/keys"]],
            1 => ["vault", "prune", "--vault", _main.Path, "--max-unused", "0"],
            _ => (string[])["vault", "repair", "index", "--apply", "--read-all-packs", "--vault", _main.Path],
        };
        using var program = Tools.StartHoldfast(command);
        await Task.Delay(TimeSpan.FromMilliseconds(_random.Next(1000)), TimeProvider.System);
        var hasEnded = program.HasExited;
        if (!hasEnded) program.Signal(ProcessSignal.Kill);
        await program.WaitForExitAsync();
        await CheckAsync(_main);
        return $"{string.Join(' ', command.TakeWhile(word => word[0] != '-'))} {(hasEnded ? "had ended" : "killed")}";
    }

    /// <summary>Files grow, shrink, vanish and become something else while they are read. What was saved may be of any moment, but it is whole, and the next backup has what is there.</summary>
    private async Task<string> DisturbAsync()
    {
        var before = (await _main.SnapshotsAsync()).Select(snapshot => snapshot.Id).ToHashSet();
        using var backup = Tools.StartHoldfast("backup", "--vault", _main.Path, _tree.Path);
        var changes = 0;
        for (; !backup.HasExited; changes++) _tree.Change(10);
        var ended = await backup.WaitForExitAsync();
        Assert.True(ended.ExitCode is 0 or 4, ended.ToString()); // 4: a file that was there could not be read.

        var made = (await _main.SnapshotsAsync()).Single(snapshot => !before.Contains(snapshot.Id));
        _disturbed.Add(made.LastingId);
        await CheckAsync(_main);
        await RestoreAsync(_main, made);
        await BackUpAsync();
        return $"backed up while it changed {changes} times";
    }

    private async Task<string> CheckAsync(VaultFolder vault)
    {
        await Tools.SucceedAsync("vault", "check", "--read-data", "--vault", vault.Path);
        await Tools.ResticAsync(vault.Path, "check", "--read-data");
        return "checked by both";
    }

    private async Task<(VaultFolder Vault, Snapshot Snapshot)> AnyAsync()
    {
        var second = await _second.SnapshotsAsync();
        var (vault, all) = second.Count > 0 && _random.Next(3) == 0 ? (_second, second) : (_main, await _main.SnapshotsAsync());
        return (vault, all[_random.Next(all.Count)]);
    }

    // For what needs the vault for itself: a killed process of ours may have left its lock.
    private async Task ResticAloneAsync(params string[] arguments)
    {
        await Tools.ResticWithLockAsync(_main.Path, "unlock");
        await Tools.ResticWithLockAsync(_main.Path, arguments);
    }

    private void ExpectSame(SortedDictionary<string, string> expected, SortedDictionary<string, string> found, string message)
    {
        if (TreePicture.Difference(expected, found) is { Length: > 0 } difference) Assert.Fail($"{message}:\n{difference}");
    }

    private SortedDictionary<string, string>? PictureOf(Snapshot snapshot) => _trees.TryGetValue(snapshot.LastingId, out var tree) ? _pictures.GetValueOrDefault(tree) : null;

    private static string Who(bool isOurs) => isOurs ? "us" : "restic";

    // .NET cannot remove names that are no UTF-8.
    private static void Remove(string folder) => TestProcess.Run("/bin/rm", "-rf", "--", folder);
}
