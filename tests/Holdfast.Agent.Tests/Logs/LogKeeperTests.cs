using System.Diagnostics;
using Holdfast.Agent.Logs;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Logs;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class LogKeeperTests : IDisposable
{
    private const int Kept = 64 << 10;

    private readonly TempDirectory _folder = new("holdfast-logs-");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task However_much_is_printed_the_folder_stays_small_and_the_newest_output_is_there()
    {
        var keeper = new LogKeeper(_folder.Path, TimeProvider.System, NullLogger.Instance, Kept);
        var path = Path.Combine(_folder.Path, "orders.web.log");
        // As the leash opens it: one descriptor for the life of the process, to append. Each round is asked for, so that nothing is printed while the keeper is at it.
        using var role = TestProcess.Start(new ProcessStartInfo("sh", ["-c", "while read -r from; do seq $from $((from + 49999)) >&3; echo printed; done 3>>\"$1\"", "sh", path]) { RedirectStandardInput = true });

        for (var from = 1_000_000; from < 2_000_000; from += 50_000)
        {
            await role.Input.WriteLineAsync($"{from}");
            Assert.Equal("printed", await role.ReadLineAsync());
            keeper.Look();

            var lines = await File.ReadAllLinesAsync(path);
            Assert.InRange(new FileInfo(path).Length, Kept - 8, 2 * Kept);
            Assert.Equal(Enumerable.Range(from + 50_000 - lines.Length, lines.Length).Select(number => $"{number}"), lines);
        }

        role.Input.Close();
        await role.WaitForExitAsync();
        Assert.Equal([path], Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public void What_is_small_is_left_alone()
    {
        var keeper = new LogKeeper(_folder.Path, TimeProvider.System, NullLogger.Instance, Kept);
        var small = Path.Combine(_folder.Path, "etcd.log");
        File.WriteAllBytes(small, new byte[2 * Kept]);

        keeper.Look();
        new LogKeeper("/no/such/folder", TimeProvider.System, NullLogger.Instance, Kept).Look(); // Is said, and ends nothing.

        Assert.Equal(2 * Kept, new FileInfo(small).Length);
    }
}
