using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>The stored intent of one running change. Changes in different lanes can run at the same time.</summary>
internal sealed class IntentLane(int number, StateFile file)
{
    private const string RecordName = "intent";

    public Lock Lock { get; } = new();

    // Each lane's differs. ext4 shares equal attributes, and needs space to separate them.
    private Intent Empty => new() { Request = new Request { Id = (ulong)number } };

    /// <summary>Stores a first intent if the lane has none. Returns false if there is no space for it.</summary>
    public bool TryInitialize() => file.Read<Intent>(RecordName) is not null || file.TryAdd(RecordName, Empty);

    public Intent Read() => file.Read<Intent>(RecordName) ?? throw new InvalidDataException();

    public void Write(in Intent intent) => file.Write(RecordName, intent);

    public void Clear() => Write(Empty);
}
