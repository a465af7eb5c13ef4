using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.Tests.Jobs;

[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class SourceMeasurementTests : IDisposable
{
    private readonly TempDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public void Only_what_a_backup_would_save_is_counted_and_idle_patterns_are_named()
    {
        Write("kept", 100);
        Write("keep.tmp", 20);
        Write("other.tmp", 1);
        Write("DISK.ISO", 2);
        Write("large", 2000);
        Write("marked/.nobackup", 0);
        Write("marked/file", 4);

        var size = Measure(
            new(
                [_root.Path],
                ["*.tmp", "!keep.tmp", "*.iso", "disk.*"],
                new()
                {
                    IgnoringCase = ["*.iso", "*.Bak"],
                    IfPresent = [".nobackup"],
                    LargerThan = "1K",
                }
            )
        );

        Assert.Equal((2, 120, true), (size.Files, size.Bytes, size.IsComplete));
        // "*.iso" is in both lists, and matches in one.
        Assert.Equal(["disk.*", "*.Bak"], size.Unmatched);
    }

    [Fact]
    public void A_walk_that_is_stopped_or_meets_an_error_is_incomplete()
    {
        Write("file", 1);

        Assert.False(Measure(new([_root.Path]), new CancellationToken(canceled: true)).IsComplete);
        Assert.False(Measure(new([_root.Path, Path.Join(_root.Path, "missing")])).IsComplete);
    }

    [Fact]
    public void The_holes_of_an_image_do_not_count()
    {
        var image = Write("disk.img", 4096);
        using (var file = File.OpenWrite(image))
            file.SetLength(1L << 30);

        Assert.InRange(Measure(new([image], IsImage: true)).Bytes, 1, 1 << 20);
    }

    [Fact]
    public void The_lines_of_an_exclude_file_are_never_quoted()
    {
        var file = Path.Join(_root.Path, "private");
        SourceQuery query = new([_root.Path], Exclusions: new() { Files = [file] });

        File.WriteAllText(file, "secret\n");
        Assert.Empty(Measure(query).Unmatched);

        File.WriteAllText(file, "secret[\n");
        Assert.DoesNotContain("secret", Assert.Throws<HoldfastException>(() => Measure(query)).Message);
    }

    // The clock stands still, so that a busy machine does not reach the time limit.
    private static SourceSize Measure(SourceQuery query, CancellationToken stop = default) =>
        SourceMeasurement.Run(query, new Microsoft.Extensions.Time.Testing.FakeTimeProvider(), stop);

    private string Write(string name, int bytes)
    {
        var path = Path.Join(_root.Path, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, new string('x', bytes));
        return path;
    }
}
