namespace Holdfast.Contracts.Fleet;

/// <summary>Another computer that polled with a machine's credential.</summary>
/// <param name="Hostname">Its own claim.</param>
/// <param name="Address">The IP address from which it connected, which may be a proxy's.</param>
/// <param name="LastSeen">Its last poll, to within an hour.</param>
public sealed record FleetClone(string Id, string Hostname, string Address, DateTimeOffset LastSeen)
{
    public static HoldfastException NotFound(string machine, string id) =>
        new(
            ErrorKind.NotFound,
            "fleet.clone-not-found",
            $"Machine {machine} has no clone '{id}'.",
            $"Take the ID from 'holdfast fleet show {machine}'."
        );

    public string Describe() => $"Clone {Id} (host name {Hostname}, address {Address}) used this machine's credential.";
}
