namespace Holdfast.Protection.Databases.Binlogs;

internal enum EventStatus
{
    Enabled,
    Disabled,
    DisabledOnReplica,
}

/// <summary>What a statement does to the status of scheduled events, which are named DATABASE.EVENT. Pure.</summary>
internal abstract record EventChange
{
    /// <summary>Gets whether the source had itself received it by replication, which disabled the event.</summary>
    public bool IsReplicated { get; init; }

    public abstract void ApplyTo(Dictionary<string, EventStatus> events);

    private EventStatus Result(EventStatus status) => IsReplicated ? EventStatus.DisabledOnReplica : status;

    public sealed record Created(string Name, EventStatus Status, bool IfNotExists) : EventChange
    {
        public override void ApplyTo(Dictionary<string, EventStatus> events)
        {
            if (!IfNotExists || !events.ContainsKey(Name))
                events[Name] = Result(Status);
        }
    }

    public sealed record Altered(string Name, string NewName, EventStatus? Status) : EventChange
    {
        public override void ApplyTo(Dictionary<string, EventStatus> events)
        {
            if (events.Remove(Name, out var before))
                events[NewName] = Result(Status ?? before);
        }
    }

    public sealed record Dropped(string Name) : EventChange
    {
        public override void ApplyTo(Dictionary<string, EventStatus> events) => events.Remove(Name);
    }

    public sealed record DatabaseDropped(string Name) : EventChange
    {
        public override void ApplyTo(Dictionary<string, EventStatus> events)
        {
            foreach (var name in events.Keys.Where(name => name.StartsWith(Name + ".", StringComparison.Ordinal)))
                events.Remove(name);
        }
    }
}
