namespace Holdfast.Bench.Vault;

/// <param name="Cpu">Seconds of CPU time, with that of the children that have exited.</param>
internal sealed record ProcessUsage(int Id, int Parent, double Cpu, double ResidentMegabytes)
{
    private const double TicksPerSecond = 100;
    private const double PagesPerMegabyte = 256;

    /// <summary>Reads a process and its descendants from /proc.</summary>
    public static List<ProcessUsage> OfTree(int root)
    {
        var all = Directory.GetDirectories("/proc").Select(Read).OfType<ProcessUsage>().ToList();
        var tree = all.FindAll(process => process.Id == root);
        for (var i = 0; i < tree.Count; i++)
            tree.AddRange(all.FindAll(process => process.Parent == tree[i].Id));
        return tree;
    }

    private static ProcessUsage? Read(string directory)
    {
        if (!int.TryParse(Path.GetFileName(directory), out var id))
            return null;
        try
        {
            var fields = File.ReadAllText(Path.Join(directory, "stat")).Split(") ")[^1].Split(' ');
            var cpu = fields[11..15].Sum(long.Parse) / TicksPerSecond;
            return new(id, int.Parse(fields[1]), cpu, long.Parse(fields[21]) / PagesPerMegabyte);
        }
        catch (IOException)
        {
            return null; // It has exited.
        }
    }
}
