using System.Text.Json;
using Holdfast.Reliability.Tests.Programs;
using Holdfast.Vault.Trees;

namespace Holdfast.Reliability.Tests.Comparison;

/// <summary>
/// Compares <c>restore --delete</c> with a restore into an empty directory. Excluded files stay, even in a directory
/// where the snapshot has a file. Only that file and its hard links may then fail.
/// </summary>
internal static class MirrorCheck
{
    /// <summary>Returns the paths that were kept and that failed, relative to the snapshot's source.</summary>
    public static async Task<(string[] Kept, string[] Failed)> RunAsync(
        string vault,
        string snapshot,
        string source,
        string target,
        string reference
    )
    {
        string[] restore = ["restore", "--vault", vault, snapshot, "--target"];
        await Tools.SucceedAsync([.. restore, reference]);
        var ran = await Tools.HoldfastAsync([.. restore, target, "--delete", "-vv", "--json"]);
        var saved = TreePicture.ListOf(reference + source).Select(entry => ByteText.ToPrintable(entry.Path));
        var kept = PathsIn(ran.Output, source, "action", "keep").Except(saved).ToArray();
        var failed = PathsIn(ran.Output, source, "message_type", "error").ToArray();
        Assert.True(ran.ExitCode == (failed is [] ? 0 : 4), ran.ToString());

        var inodes = TreePicture.InodesOf(reference + source);
        var blocked = failed.Where(LeadsToKept).Select(path => inodes[path]).ToHashSet();
        Assert.All(failed, path => Assert.Contains(inodes[path], blocked));

        var expected = TreePicture.Of(reference + source, includes: IsCompared);
        var difference = TreePicture.Difference(expected, TreePicture.Of(target + source, includes: IsCompared));
        Assert.True(difference.Length == 0, difference);
        return (kept, failed);

        bool LeadsToKept(string path) => kept.Any(other => IsWithin(other, path));

        bool IsCompared(string path) =>
            !kept.Concat(failed).Any(other => IsWithin(path, other))
            && (inodes.ContainsKey(path) || !LeadsToKept(path));
    }

    private static bool IsWithin(string path, string parent) =>
        $"{path}/".StartsWith($"{parent}/", StringComparison.Ordinal);

    private static IEnumerable<string> PathsIn(string output, string source, string field, string value) =>
        from text in output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let line = JsonElement.Parse(text)
        where line.TryGetProperty(field, out var found) && found.ValueEquals(value)
        select line.GetProperty("path").GetString()![(source.Length + 1)..];
}
