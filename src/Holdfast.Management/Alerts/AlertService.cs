using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Alerts;

/// <summary>
/// Drives the engine: takes what it is told in order, saves, and only then sends. What was sent is told to the engine like everything else, so a message whose answer was lost is sent again, and
/// what an owner did not send the next one does. While the store is down it goes on in memory, and saves when the store is back.
/// </summary>
/// <param name="store">Where the state is kept.</param>
/// <param name="sender">What sends messages.</param>
/// <param name="settings">The rules, channels and mutes that hold at the time; asked for with each step.</param>
public sealed partial class AlertService(IAlertStore store, IAlertSender sender, Func<AlertSettings> settings, TimeProvider time, ILogger<AlertService> logger)
{
    private const int MostOfAChannel = 2; // A server that does not answer must not keep the others' messages waiting.
    private const int MostInOneSave = 256;
    private static readonly TimeSpan TickPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan QuietPause = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan SavePatience = TimeSpan.FromSeconds(5);

    private readonly Channel<Told> _inputs = Channel.CreateBounded<Told>(new BoundedChannelOptions(4096) { SingleReader = true });
    private readonly ConcurrentDictionary<string, (string Channel, Task Work)> _sending = new();
    private readonly Dictionary<string, Alert> _unsaved = new(StringComparer.Ordinal);
    private volatile AlertState _state = AlertState.Empty;
    private AlertState _lastSave = AlertState.Empty;
    private Task _saving = Task.CompletedTask;

    /// <summary>Gets the state that messages are sent from: saved, unless the store is down.</summary>
    public AlertState State => _state;

    /// <summary>Tells the engine something, and waits until what came of it is saved, or the store has not answered for some seconds.</summary>
    /// <returns>The step's alerts that changed.</returns>
    /// <exception cref="HoldfastException">What the engine refuses: <c>alert.not-found</c>, <c>alert.closed</c>; <c>alert.not-owner</c> when this copy of the service has ended.</exception>
    public async Task<ImmutableArray<Alert>> TellAsync(AlertInput input, CancellationToken cancellationToken)
    {
        var told = new Told(input, new(TaskCreationOptions.RunContinuationsAsynchronously));
        try
        {
            await _inputs.Writer.WriteAsync(told, cancellationToken);
        }
        catch (ChannelClosedException)
        {
            throw NotOwner();
        }

        return await told.Answer.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Reports where alerts are delivered under the current settings.</summary>
    internal DeliveryReport Report() => new(settings(), _state);

    /// <summary>Sends a test message once, bypassing the outbox, and records whether the channel works.</summary>
    /// <exception cref="HoldfastException">Codes <c>channel.not-found</c>, <c>alert.not-delivered</c>.</exception>
    public async Task TestAsync(string channel, string user, CancellationToken cancellationToken)
    {
        if (!settings().Channels.Contains(channel)) throw AlertDesk.Missing("channel", channel);
        try
        {
            await sender.SendAsync(AlertDelivery.Test(channel, user, time.GetUtcNow()), cancellationToken);
        }
        catch (AlertDeliveryException failure)
        {
            await TellAsync(new AlertInput.Tested(channel, failure.Reason), cancellationToken);
            // Not Unavailable: clients take status 503 for a failover and repeat the request.
            throw new HoldfastException(
                ErrorKind.Conflict, failure.Code, failure.Message, "Fix the channel and test it again.", failure);
        }

        await TellAsync(new AlertInput.Tested(channel, null), cancellationToken);
    }

    /// <summary>Works until it is cancelled, or until the store says that somebody else is the owner.</summary>
    /// <exception cref="HoldfastException">Kind Conflict: somebody else is.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // A queue that is full is going to be worked on, and needs no tick.
        await using var ticks = time.CreateTimer(
            _ => _inputs.Writer.TryWrite(new Told(new AlertInput.Tick(), new())), null, TimeSpan.Zero, TickPause);
        try
        {
            _state = _lastSave = await RetryAsync(store.LoadAsync, stopping.Token);
            while (await _inputs.Reader.WaitToReadAsync(stopping.Token))
            {
                await StepAsync(stopping.Token);
                SendDue(stopping.Token);
                ticks.Change(IsQuiet() ? QuietPause : TickPause, TickPause);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Whoever is the owner next loads what was saved, and sends what was not told to have arrived.
        }
        finally
        {
            _inputs.Writer.TryComplete();
            await stopping.CancelAsync();
            await Task.WhenAll(_sending.Values.Select(sending => sending.Work));
            await Task.WhenAny(_saving);
            while (_inputs.Reader.TryRead(out var left)) left.Answer.TrySetException(NotOwner());
        }
    }

    /// <summary>Takes everything that waits, in order, and saves once.</summary>
    private async Task StepAsync(CancellationToken cancellationToken)
    {
        var (state, judged, now) = (_state, settings(), time.GetUtcNow());
        var answers = new List<Action>();
        Exception? failure = NotOwner();
        try
        {
            for (var count = 0; count < MostInOneSave && _inputs.Reader.TryRead(out var told); count++)
            {
                try
                {
                    var step = AlertEngine.Step(state, told.Input, judged, now);
                    state = step.State;
                    foreach (var alert in step.Changed) _unsaved[alert.Id] = alert;
                    answers.Add(() => _ = failure is null ? told.Answer.TrySetResult(step.Changed) : told.Answer.TrySetException(failure));
                }
                catch (HoldfastException refused)
                {
                    told.Answer.TrySetException(refused);
                }
            }

            await SaveAsync(state, cancellationToken);
            _state = state;
            failure = null;
        }
        finally
        {
            foreach (var answer in answers) answer();
        }
    }

    /// <summary>Saves, unless an earlier save still waits for the store; a later tick then saves what has changed since.</summary>
    private async Task SaveAsync(AlertState state, CancellationToken cancellationToken)
    {
        if (!_saving.IsCompleted) return;
        await _saving;
        if (ReferenceEquals(state, _lastSave)) return;

        ImmutableArray<Alert> changed = [.. _unsaved.Values];
        _unsaved.Clear();
        _lastSave = state;
        _saving = RetryAsync(async token =>
        {
            await store.SaveAsync(state, changed, token);
            return true;
        }, cancellationToken);
        try
        {
            await _saving.WaitAsync(SavePatience, time, cancellationToken);
        }
        catch (TimeoutException) when (!_saving.IsFaulted)
        {
            // The alert about the outage must not wait for its end.
        }
    }

    private void SendDue(CancellationToken cancellationToken)
    {
        foreach (var delivery in AlertEngine.Due(_state, time.GetUtcNow()))
        {
            if (_sending.ContainsKey(delivery.Id) || _sending.Values.Count(other => other.Channel == delivery.Channel) >= MostOfAChannel) continue;
            var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _sending[delivery.Id] = (delivery.Channel, SendAsync(delivery, gate.Task, cancellationToken));
            gate.SetResult(); // Not before it is listed, or it could be over and take itself out first.
        }
    }

    private async Task SendAsync(AlertDelivery delivery, Task listed, CancellationToken cancellationToken)
    {
        await listed;
        try
        {
            AlertInput outcome;
            try
            {
                await sender.SendAsync(delivery, cancellationToken);
                outcome = new AlertInput.Delivered(delivery.Id);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return; // Nobody knows whether it arrived: it stays in the outbox.
            }
            catch (Exception exception)
            {
                // Whatever a sender throws is its message's trouble, and no reason for alerts to end.
                var (reason, permanent) = exception is AlertDeliveryException told ? (told.Reason, told.Permanent) : ($"{exception.GetType().Name}: {exception.Message.TrimEnd('.')}", false);
                Log.NotDelivered(logger, delivery.Id, delivery.Channel, reason);
                outcome = new AlertInput.NotDelivered(delivery.Id, reason, permanent)
                {
                    RetryAfter = (exception as AlertDeliveryException)?.RetryAfter,
                };
            }

            // Until the outcome is saved it counts as being sent, or it would be sent twice for nothing.
            await TellAsync(outcome, cancellationToken);
        }
        catch (Exception exception) when (exception is OperationCanceledException or HoldfastException)
        {
            // Ending: the outcome is not recorded, and the next owner sends it again.
        }
        finally
        {
            _sending.TryRemove(delivery.Id, out _);
        }
    }

    /// <summary>Whether nothing is to be sent or saved, and time alone changes nothing for a while.</summary>
    private bool IsQuiet() =>
        _state.Outbox.IsEmpty && _saving.IsCompletedSuccessfully && ReferenceEquals(_state, _lastSave)
        && ReferenceEquals(
            _state, AlertEngine.Step(_state, new AlertInput.Tick(), settings(), time.GetUtcNow() + QuietPause).State);

    private async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> act, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await act(cancellationToken);
            }
            catch (HoldfastException unavailable) when (unavailable.Kind == ErrorKind.Unavailable)
            {
                Log.StoreUnavailable(logger, unavailable.Message);
                await Task.Delay(TickPause, time, cancellationToken);
            }
        }
    }

    private static HoldfastException NotOwner() =>
        new(ErrorKind.Unavailable, "alert.not-owner", "This instance of the management service is no longer active.", "Retry; the request will reach the new owner.");

    private sealed record Told(AlertInput Input, TaskCompletionSource<ImmutableArray<Alert>> Answer);

    private static partial class Log // Event ids 5200-5299: alerts.
    {
        [LoggerMessage(5200, LogLevel.Warning, "Message {Id} was not delivered on channel {Channel}: {Reason}")]
        public static partial void NotDelivered(ILogger logger, string id, string channel, string reason);

        [LoggerMessage(5201, LogLevel.Warning, "Cannot read or write the alert state: {Reason}")]
        public static partial void StoreUnavailable(ILogger logger, string reason);
    }
}
