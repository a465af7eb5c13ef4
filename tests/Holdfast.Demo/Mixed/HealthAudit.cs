using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Demo.Mixed;

/// <summary>A service, with what its status says and what its client sees.</summary>
/// <param name="Claim">True if the status says healthy, false if it says down, and null for anything between.</param>
/// <param name="IsServed">Whether its client is being served.</param>
internal sealed record AuditedService(string Name, Func<StatusSample, bool?> Claim, Func<bool> IsServed);

/// <summary>Compares the status with the clients every second, and records where they disagree for too long.</summary>
internal sealed class HealthAudit(
    IReadOnlyList<LabHost> hosts,
    IReadOnlyList<AuditedService> services,
    Action<string> fail
)
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(15);

    private readonly Dictionary<string, (TimeSpan Since, TimeSpan Until, bool Claim)> _disagreements = [];

    /// <summary>Gets the total length of the disagreements that lasted beyond the tolerance.</summary>
    public TimeSpan FalseHealth { get; private set; }

    /// <summary>Returns the services whose clients are not being served.</summary>
    public IEnumerable<string> FindUnserved() =>
        services.Where(service => !service.IsServed()).Select(service => service.Name);

    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var status = await StatusSample.TakeAsync(hosts);
            foreach (var service in services)
            {
                var claim = status is null ? null : service.Claim(status);
                Record(service.Name, claim != service.IsServed() ? claim : null);
            }

            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, CancellationToken.None);
        }

        foreach (var service in services)
            Record(service.Name, wrongClaim: null);
    }

    private void Record(string service, bool? wrongClaim)
    {
        var now = BootClock.Now;
        if (_disagreements.Remove(service, out var known))
        {
            var length = known.Until - known.Since;
            if (known.Claim == wrongClaim)
            {
                _disagreements[service] = known with { Until = now };
            }
            else if (length > Tolerance)
            {
                FalseHealth += length;
                var wrong = known.Claim ? "healthy while its client failed" : "down while its client was served";
                fail($"for {length.TotalSeconds:0} s, {service} was shown as {wrong}");
            }
        }

        if (wrongClaim is { } claim)
            _disagreements.TryAdd(service, (now, now, claim));
    }
}
