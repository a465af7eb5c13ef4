using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>The messages of one step: those that wait, those that come in addition.</summary>
internal sealed class AlertOutbox(AlertState state, AlertSettings settings, DateTimeOffset now)
{
    private readonly ImmutableArray<AlertDelivery>.Builder _waiting = state.Outbox.ToBuilder();

    public ImmutableSortedDictionary<string, string> Failing { get; private set; } = state.Failing;

    public ImmutableArray<AlertDelivery> Waiting => _waiting.ToImmutable();

    public bool IsChanged { get; private set; }

    public long Dropped { get; private set; }

    public static string SubjectOf(string channel) => $"channel:{channel}";

    /// <summary>Adds a message about an alert. Its id is made of what it is about, so that whoever decides it again decides the same message.</summary>
    public void Add(Alert alert, string kind, string channel, AlertOutcome? outcome = null)
    {
        var hint = kind != "closed" ? alert.Signal.Hint
            : outcome?.Hint ?? "The alert is resolved. No action is needed.";
        var signal = alert.Signal;
        Add(new AlertDelivery
        {
            Id = $"{alert.Id}-{alert.Count}-{kind}{(kind == "escalated" ? alert.Steps : "")}-{channel}", Channel = channel, Created = now, NextTry = now,
            Message = new(
                kind, alert.Id, alert.Rule, alert.Severity, signal.Subject, signal.Sentence, signal.Because, hint,
                alert.Opened, alert.Count)
            {
                Outcome = settings.StoresOutcomes ? outcome?.Word : null,
            },
        });
    }

    public void Arrived(string id)
    {
        if (Take(id) is { } delivery) SetFailing(delivery.Channel, null);
    }

    public void Failed(string id, string reason, bool permanent)
    {
        var position = _waiting.TakeWhile(waiting => waiting.Id != id).Count();
        if (Take(id) is not { } delivery) return;
        var tries = delivery.Tries + 1;
        var isLast = permanent || delivery.Message.Kind == "test" || now - delivery.Created >= AlertTiming.GiveUp; // Only an older version queues tests.
        if (isLast || tries >= AlertTiming.FailingAfter) SetFailing(delivery.Channel, reason);
        if (isLast) Dropped++;
        else _waiting.Insert(position, delivery with { Tries = tries, NextTry = now + AlertTiming.BackOff(tries) });
    }

    /// <summary>Leaves out what is for channels that are no more.</summary>
    public void DropStrangers()
    {
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            if (settings.Channels.Contains(_waiting[i].Channel)) continue;
            _waiting.RemoveAt(i);
            IsChanged = true;
            Dropped++;
        }

        foreach (var gone in Failing.Keys.Where(channel => !settings.Channels.Contains(channel))) SetFailing(gone, null);
    }

    /// <summary>What the engine sees of its channels.</summary>
    public ImmutableArray<AlertSignal> Signals() =>
    [
        .. Failing.Select(channel => new AlertSignal
        {
            Trigger = AlertTrigger.ChannelFailing, Subject = SubjectOf(channel.Key), Sentence = $"Channel {channel.Key} is failing to deliver notifications.", Because = $"{channel.Value}.",
            Hint = "Check the channel's settings and its receiver, then send a test message.",
        }),
    ];

    private void Add(AlertDelivery delivery)
    {
        if (_waiting.Any(waiting => waiting.Id == delivery.Id)) return;
        if (_waiting.Count >= AlertState.MostDeliveries)
        {
            _waiting.RemoveAt(0); // The oldest news is the least.
            Dropped++;
        }

        _waiting.Add(delivery);
        IsChanged = true;
    }

    private AlertDelivery? Take(string id)
    {
        for (var i = 0; i < _waiting.Count; i++)
        {
            if (_waiting[i].Id != id) continue;
            var found = _waiting[i];
            _waiting.RemoveAt(i);
            IsChanged = true;
            return found;
        }

        return null;
    }

    public void SetFailing(string channel, string? reason)
    {
        if (reason is { Length: > 300 }) reason = reason[..300];
        if (Failing.GetValueOrDefault(channel) == reason) return;
        Failing = reason is null ? Failing.Remove(channel) : Failing.SetItem(channel, reason);
        IsChanged = true;
    }
}
