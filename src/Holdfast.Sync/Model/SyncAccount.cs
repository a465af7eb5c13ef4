namespace Holdfast.Sync.Model;

/// <summary>A user or group of one machine. A question gives its ID or name; the answer adds the other.</summary>
/// <param name="Id">Null in an answer if the machine has no account of that name.</param>
/// <param name="Name">Null in an answer if the ID has no name there.</param>
public readonly record struct SyncAccount(bool IsGroup, uint? Id, string? Name)
{
    public override string ToString() => $"{(IsGroup ? "group" : "user")} {Name ?? $"ID {Id}"}";
}
