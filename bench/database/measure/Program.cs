// The comparisons of bench/database/run. Table rows go to standard output, and progress to standard error.
using Holdfast.Bench.Database;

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
