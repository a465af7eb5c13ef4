using System.Threading.Channels;
using Holdfast.Management.Alerts;

namespace Holdfast.Management.People;

/// <summary>Passes events to the alert service without making a sign-in wait for it.</summary>
internal sealed class SignInAlerts(TimeProvider time)
{
    // Unbounded, because each event needs a password check or a write to the store.
    private readonly Channel<AlertInput> _events = Channel.CreateUnbounded<AlertInput>();

    public void Report(AlertSignal signal) =>
        _events.Writer.TryWrite(new AlertInput.Happened(signal, time.GetUtcNow()));

    public async Task RunAsync(AlertService alerts, CancellationToken cancellationToken)
    {
        await foreach (var happened in _events.Reader.ReadAllAsync(cancellationToken))
            await alerts.TellAsync(happened, cancellationToken);
    }
}
