using System.Globalization;

namespace Holdfast.Testing;

/// <summary>A process in <c>/proc</c>. Its start time tells it from a later one with the same ID.</summary>
internal sealed record ProcessEntry(int Id, int ParentId, string StartTime, bool HasExited)
{
    public bool IsRunning => Read(Id) is { HasExited: false } now && now.StartTime == StartTime;

    public static List<ProcessEntry> DescendantsOf(int id)
    {
        var children = Directory
            .EnumerateDirectories("/proc")
            .Select(path => int.TryParse(Path.GetFileName(path), out var other) ? Read(other) : null)
            .OfType<ProcessEntry>()
            .ToLookup(entry => entry.ParentId);
        var descendants = children[id].ToList();
        for (var next = 0; next < descendants.Count; next++)
            descendants.AddRange(children[descendants[next].Id]);
        return descendants;
    }

    public static ProcessEntry? Read(int id)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{id}/stat");
            var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');

            // A zombie's other threads keep its files open until they have ended too.
            var hasExited = fields[0] is "Z" or "X" && fields[17] is "0" or "1";
            return new(id, int.Parse(fields[1], CultureInfo.InvariantCulture), fields[19], hasExited);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
