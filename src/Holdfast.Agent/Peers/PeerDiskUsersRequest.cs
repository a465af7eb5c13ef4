namespace Holdfast.Agent.Peers;

/// <summary>Asks the owner of roles what else uses their disks. The answer has a phrase for each busy disk.</summary>
/// <param name="End">Whether to end those users first.</param>
internal sealed record PeerDiskUsersRequest(IReadOnlyList<string> Roles, bool End);
