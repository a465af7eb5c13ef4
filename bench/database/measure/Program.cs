// The comparisons of bench/database/run. Table rows go to standard output, and progress to standard error.
using System.Globalization;
using System.Net;
using Holdfast.Bench.Database;
using Holdfast.Bench.Vault;

// For backups.sh: puts a proxy before each port, prints their ports, and runs until it is killed.
if (args is ["delay", var milliseconds, .. var ports])
{
    var roundTrip = TimeSpan.FromMilliseconds(int.Parse(milliseconds, CultureInfo.InvariantCulture));
    var proxies = ports.Select(port => new DelayingProxy(IPEndPoint.Parse($"127.0.0.1:{port}"), roundTrip));
    Console.WriteLine(string.Join(' ', proxies.Select(proxy => ((IPEndPoint)proxy.Address).Port)));
    Thread.Sleep(Timeout.Infinite);
}

if (args is not [var checkout, var count, .. var parts] || !int.TryParse(count, out var runs) || runs < 1)
{
    await Console.Error.WriteLineAsync(
        "usage: bench-database CHECKOUT RUNS [power-off] [switchover] [clients] [pgbench]"
    );
    return 2;
}

try
{
    var comparison = new Comparison(checkout, runs);
    var (powerOff, switchover) = (parts.Contains("power-off"), parts.Contains("switchover"));
    if (powerOff || switchover)
        await comparison.PrintOutagesAsync(powerOff, switchover);
    if (parts.Contains("clients"))
        await comparison.PrintAwkwardClientsAsync();
    if (parts.Contains("pgbench"))
        await comparison.PrintThroughputAsync();
    return 0;
}
catch (Exception exception) when (exception is InvalidOperationException or TimeoutException or IOException)
{
    await Console.Error.WriteLineAsync($"error: {exception.Message}\nSet HOLDFAST_LAB_KEEP=1 to keep the hosts' logs.");
    return 1;
}
