using Holdfast.Agent.Resources.Processes;

namespace Holdfast.Agent.Resources.Services;

/// <summary>This host's systemd. An <see cref="IOException"/> from it says nothing about a unit's health.</summary>
internal sealed class Systemd(TimeProvider time)
{
    private const int Attempts = 3;

    private static readonly TimeSpan QueryLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ChangeLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(300);

    public static bool IsRunning => Directory.Exists("/run/systemd/system");

    /// <summary>Whether a process is in a unit's control group; null if there is no such process.</summary>
    public static bool? Contains(ServiceUnit unit, string processId)
    {
        try
        {
            return File.ReadLines($"/proc/{processId}/cgroup").Any(line => line.Split('/').Contains(unit.Id));
        }
        catch (IOException)
        {
            return null;
        }
    }

    public async Task<ServiceUnit> ShowAsync(string name, CancellationToken cancellationToken) =>
        (await ShowAsync([name], cancellationToken))[0];

    /// <summary>Returns null if systemd does not respond.</summary>
    public async Task<ServiceUnit?> TryShowAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await ShowAsync(name, cancellationToken);
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Returns the units in the order of their names.</summary>
    public async Task<ServiceUnit[]> ShowAsync(string[] names, CancellationToken cancellationToken)
    {
        if (names.Length == 0)
            return [];
        string[] arguments = ["--no-ask-password", "show", $"--property={ServiceUnit.Properties}", "--", .. names];
        for (var attempt = 1; ; attempt++)
        {
            var result = await Tool.RunAsync("systemctl", arguments, QueryLimit, time, cancellationToken);
            if (result is { ExitCode: 0, Output: { Length: > 0 } output })
            {
                // Empty lines separate the units, but a command can also contain one.
                var texts = names.Length == 1 ? [output] : output.Split("\n\n");
                return texts.Length == names.Length
                    ? [.. texts.Select(text => new ServiceUnit(text))]
                    : await Task.WhenAll(names.Select(name => ShowAsync(name, cancellationToken)));
            }

            if (result is null || attempt == Attempts)
                throw new IOException("systemd does not respond");
            await Task.Delay(RetryPause, time, cancellationToken); // It drops its clients when it re-executes.
        }
    }

    /// <summary>The sockets, timers and paths that start a unit by themselves, now or after a boot.</summary>
    public async Task<string[]> FindTriggersAsync(ServiceUnit unit, CancellationToken cancellationToken)
    {
        string[] startedByUnit = [.. unit.List("Requires"), .. unit.List("Wants")];
        var triggers = await ShowAsync(unit.List("TriggeredBy"), cancellationToken);
        return
        [
            .. triggers
                .Where(one => one.IsEnabled || (one.IsActive && !startedByUnit.Contains(one.Id)))
                .Select(one => one.Id)
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>A unit, and all loaded units that are ordered after it, directly or not.</summary>
    public async Task<HashSet<string>> FindSuccessorsAsync(string name, CancellationToken cancellationToken)
    {
        HashSet<string> found = [name];
        for (string[] next = [name]; next.Length > 0; )
            next =
            [
                .. (await ShowAsync(next, cancellationToken)).SelectMany(unit => unit.List("Before")).Where(found.Add),
            ];
        return found;
    }

    /// <summary>Runs <c>systemctl</c>. Never start a unit with it: only the leash may (leases rule 12).</summary>
    public async Task RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var result = await Tool.RunAsync(
            "systemctl",
            ["--no-ask-password", .. arguments],
            ChangeLimit,
            time,
            cancellationToken
        );
        if (result?.ExitCode == 0)
            return;
        var cause = result is null ? "timed out" : ResourceFailure.LastLine(result.Errors);
        throw new IOException($"'systemctl {string.Join(' ', arguments)}' failed: {cause}");
    }
}
