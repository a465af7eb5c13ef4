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
        if (Take(id) is not { } delivery) return;
        SetFailing(delivery.Channel, null);
        if (_waiting.Count(waiting => waiting.Channel == delivery.Channel) <= AlertTiming.Burst) return;
        var next = now + AlertTiming.Pace;
        for (var i = 0; i < _waiting.Count; i++)
        {
            if (_waiting[i].Channel == delivery.Channel && _waiting[i].NextTry < next)
                _waiting[i] = _waiting[i] with { NextTry = next };
        }
    }

    public void Failed(string id, string reason, bool permanent, TimeSpan? retryAfter)
    {
        var position = _waiting.TakeWhile(waiting => waiting.Id != id).Count();
        if (Take(id) is not { } delivery) return;

        // A pause that the receiver asks for is no failure, until it makes the message late.
        var tries = delivery.Tries + (retryAfter is null ? 1 : 0);
        var next = now + (retryAfter is { } asked
            ? TimeSpan.FromTicks(Math.Clamp(asked.Ticks, AlertTiming.Pace.Ticks, AlertTiming.Memory.Ticks))
            : AlertTiming.BackOff(tries));
        var isFailing = retryAfter is null
            ? tries >= AlertTiming.FailingAfter
            : next - delivery.Created >= AlertTiming.LongestDelay;
        var isLast = permanent || delivery.Message.Kind == "test" || now - delivery.Created >= AlertTiming.GiveUp; // Only an older version queues tests.
        if (isLast || isFailing) SetFailing(delivery.Channel, reason);
        if (isLast) Dropped++;
        else
            _waiting.Insert(
                position, delivery with { Tries = tries, NextTry = next, HoldsChannel = retryAfter is not null });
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
        _waiting.Add(delivery);
        IsChanged = true;
        if (_waiting.Count <= AlertState.MostDeliveries) return;

        // Among equals, a resolution matters least, and then the oldest news.
        _waiting.Remove(_waiting.MinBy(waiting => (waiting.Message.Severity, waiting.Message.Kind != "closed"))!);
        Dropped++;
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
