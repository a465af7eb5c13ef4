using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>A file whose metadata a change alters.</summary>
/// <param name="Name">The name that the change removes from this directory or replaces in it, if any.</param>
internal readonly record struct ChangeTarget(FileId File, byte[]? Name = null)
{
    public bool Equals(ChangeTarget other) => File == other.File && Name.AsSpan().SequenceEqual(other.Name);

    public override int GetHashCode() => File.GetHashCode();
}
