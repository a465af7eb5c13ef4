// The measurements of bench/volumes/run. Table rows go to standard output, and progress to standard error.
using Holdfast.Bench.Volumes;

if (args is ["load", var workload, var target])
{
    using IBenchFile file = target.StartsWith('/') ? new LocalFile(target) : new NfsFile(new(target));
    var (operations, elapsed) = Workload.All.Single(known => known.Name == workload).Run(file);
    Console.WriteLine($"{operations} {elapsed.TotalSeconds}");
    return 0;
}

if (args is not [var checkout, var count, .. var parts] || !int.TryParse(count, out var runs) || runs < 1)
{
    await Console.Error.WriteLineAsync(
        "usage: bench-volumes CHECKOUT RUNS [jobs] [nbd] [remote] [local] [memory] [move] [power-off]"
    );
    return 2;
}

try
{
    var (remote, local, memory) = (parts.Contains("remote"), parts.Contains("local"), parts.Contains("memory"));
    var (jobs, nbd) = (parts.Contains("jobs"), parts.Contains("nbd"));
    if (jobs || nbd || remote || local || memory)
    {
        await using var site = await VolumeSite.CreateAsync(checkout);
        using var disk = await MemoryDisk.CreateAsync();
        await site.CreateClusterAsync();
        await disk.ShowAsync(site.Hosts, VolumeSite.Device);
        if (memory)
            await MemoryUse.CreateFilesAsync(site);
        await site.CreateVolumeAsync();
        if (memory)
            await MemoryUse.PrintAsync(site);
        if (jobs)
            await new EverydayJobs(site, runs).PrintAsync();
        if (nbd)
            await new VmDiskPaths(site, runs).PrintAsync();
        if (remote || local)
            await new Throughput(site, runs).PrintAsync(remote, local);
    }

    var (move, powerOff) = (parts.Contains("move"), parts.Contains("power-off"));
    if (move || powerOff)
    {
        await using var site = await VolumeSite.CreateAsync(checkout);
        await new Pauses(site, runs).PrintAsync(move, powerOff);
    }

    return 0;
}
catch (Exception exception) when (exception is InvalidOperationException or TimeoutException or IOException)
{
    await Console.Error.WriteLineAsync($"error: {exception.Message}\nSet HOLDFAST_LAB_KEEP=1 to keep the hosts' logs.");
    return 1;
}
