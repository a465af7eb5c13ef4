using System.Text;
using Holdfast.Leash.Core;
using Holdfast.Leash.Serving;

namespace Holdfast.Leash.Recovery;

/// <summary>
/// What a successor must revoke should this leash die: <c>$RUN/revoke</c>, one line for each address, mount and whatever else a unit
/// does outside of its namespace, written before the effect is made and taken out after it is verified gone (leases rule 14). Processes need no line: they carry a mark.
/// </summary>
/// <remarks>Only its owner may read it: it holds the variables of agents, passwords among them, and everybody may pass through the run folder.</remarks>
internal sealed class RevokeList(string runDirectory)
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly Dictionary<UnitEntry, string> _lines = [];

    public static string PathIn(string runDirectory) => Path.Combine(runDirectory, "revoke");

    /// <summary>The lines of the list. One that has no end was cut short when its leash was killed: its effect was not made, and half a path is another file's.</summary>
    public static string[] Read(string runDirectory)
    {
        if (!File.Exists(PathIn(runDirectory))) return [];
        var text = File.ReadAllText(PathIn(runDirectory));
        return text[..(text.LastIndexOf('\n') + 1)].Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>The device of a mount's line, or "-" if it is unknown; null for any other line.</summary>
    public static string? DeviceIn(string line) => line.Split('\t') is ["mount", var device, _] ? device : null;

    /// <summary>Lists an effect. When it cannot be written the effect must not be made: nobody would take it back.</summary>
    public Refusal? Add(UnitEntry unit, string line)
    {
        try
        {
            using var file = Open(PathIn(runDirectory), FileMode.OpenOrCreate);
            var end = file.Seek(0, SeekOrigin.End);
            try
            {
                file.Write(Encoding.UTF8.GetBytes(line + "\n")); // The run folder is in memory and forgotten with the boot: no fsync.
            }
            catch (IOException)
            {
                file.SetLength(end); // Half a line would swallow the next.
                throw;
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            return Refusal.Failure($"{unit.Unit}: refused because its crash recovery record could not be written: {failed.Message}");
        }

        _lines[unit] = line;
        return null;
    }

    /// <summary>Takes an effect off the list. When that cannot be written it stays until the next change; to revoke once more what is gone does no harm.</summary>
    public void Remove(UnitEntry unit)
    {
        if (!_lines.Remove(unit)) return;
        try
        {
            Write(runDirectory, _lines.Values);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            Log.Write("not-written", $"could not remove {unit.Unit} from the revoke list: {failed.Message}");
        }
    }

    /// <exception cref="IOException">It could not be written; the list is as it was.</exception>
    public static void Write(string runDirectory, IEnumerable<string> lines)
    {
        var next = PathIn(runDirectory) + ".new";
        File.Delete(next); // It would keep the mode that it has.
        using (var file = Open(next, FileMode.CreateNew)) file.Write(Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n"))));
        File.Move(next, PathIn(runDirectory), overwrite: true);
    }

    private static FileStream Open(string path, FileMode mode) => new(path, new FileStreamOptions { Mode = mode, Access = FileAccess.Write, BufferSize = 0, UnixCreateMode = Owner });
}
