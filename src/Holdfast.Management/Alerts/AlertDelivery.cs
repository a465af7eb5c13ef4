using System.Text.Json.Serialization;
using Holdfast.Contracts.Alerts;

namespace Holdfast.Management.Alerts;

/// <summary>One message to one channel, from when it was decided until it was sent. Kept in the state, so that a new owner sends what the old one did not.</summary>
public sealed record AlertDelivery
{
    /// <summary>Gets its id, the same with every try and every owner: by it a receiver tells what it has already.</summary>
    public required string Id { get; init; }

    /// <summary>Gets the channel.</summary>
    public required string Channel { get; init; }

    /// <summary>Gets what it says.</summary>
    public required AlertMessage Message { get; init; }

    /// <summary>Gets when it was decided.</summary>
    public required DateTimeOffset Created { get; init; }

    /// <summary>Gets when it is tried next.</summary>
    public required DateTimeOffset NextTry { get; init; }

    /// <summary>Gets how often it was tried in vain.</summary>
    public int Tries { get; init; }

    /// <summary>Gets whether its receiver asked for a pause, so that its whole channel waits for it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsChannel { get; init; }

    /// <summary>Creates a test message with a new id.</summary>
    internal static AlertDelivery Test(string channel, string user, DateTimeOffset now) => new()
    {
        Id = $"test-{Guid.NewGuid().ToString("N")[..12]}-{channel}", Channel = channel, Created = now, NextTry = now,
        Message = new(
            "test", "", "test", AlertSeverity.Info, AlertOutbox.SubjectOf(channel),
            $"This is a test of channel {channel}.", $"Requested by {user}.", "No action is needed.", now, 1),
    };
}
