using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases;

/// <summary>
/// Where an instant restore writes: backing directories that only root can reach, and that appear at their targets
/// once the restore is complete and durable.
/// </summary>
public interface IDeferredFiles
{
    /// <summary>Gets the backing directory of the data directory.</summary>
    string Root { get; }

    /// <summary>Adds another target, which must be empty, and returns its backing directory.</summary>
    string AddTarget(string target);

    /// <summary>Gives an empty file the content of a node, which is fetched later.</summary>
    void Defer(string path, Node node);
}
