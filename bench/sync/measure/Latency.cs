using System.Diagnostics;

namespace Holdfast.Bench.Sync;

/// <summary>Writes 1 KB to one file at a time, and polls the copy until it has that content.</summary>
internal static class Latency
{
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(5);

    /// <returns>The median and the 99th percentile of the changes that arrived, in ms, and the number lost.</returns>
    public static string Measure(string source, string copy, int changes)
    {
        var random = new Random(1);
        var existing = Directory
            .GetFiles(Path.Combine(source, "d00"), "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(source, path))
            .Order(StringComparer.Ordinal)
            .Take(300)
            .ToArray();
        var content = new byte[1000];
        List<double> times = [];
        for (var change = 0; change < changes; change++)
        {
            var name = change % 3 == 0 ? $"d00/m0/new{change}.txt" : existing[random.Next(existing.Length)];
            random.NextBytes(content);
            var start = Stopwatch.GetTimestamp();
            File.WriteAllBytes(Path.Combine(source, name), content);
            if (Arrives(Path.Combine(copy, name), content, start))
                times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            Thread.Sleep(random.Next(50, 100));
        }

        if (times.Count == 0)
            throw new TimeoutException($"No change arrived in {copy}.");
        times.Sort();
        return FormattableString.Invariant($"{Percentile(50):0.0} {Percentile(99):0.0} {changes - times.Count}");

        double Percentile(int percent) => times[(((times.Count * percent) + 99) / 100) - 1];
    }

    private static bool Arrives(string path, byte[] content, long start)
    {
        while (Stopwatch.GetElapsedTime(start) < LostAfter)
        {
            if (File.Exists(path) && File.ReadAllBytes(path).AsSpan().SequenceEqual(content))
                return true;
            Thread.Sleep(1);
        }

        return false;
    }
}
