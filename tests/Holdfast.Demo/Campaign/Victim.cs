using Holdfast.Demo.Replication;
using Holdfast.Lab.Hosts;

namespace Holdfast.Demo.Campaign;

/// <summary>What a fault kills.</summary>
internal enum Victim
{
    Host,
    Postmaster,
    Rewind,
    Agent,
    Leash,
}

internal static class Victims
{
    /// <summary>Returns the ID of a process that must be running.</summary>
    public static int FindOn(this Victim victim, LabHost host) =>
        victim.TryFindOn(host) ?? throw new InvalidOperationException($"{host.Name} has no {victim} process");

    public static int? TryFindOn(this Victim victim, LabHost host)
    {
        var found = victim switch
        {
            Victim.Host => [host.InitId],
            Victim.Agent => host.Find(ProductProcess.Agent),
            Victim.Leash => host.Find(ProductProcess.Leash),
            Victim.Rewind => host.Find(command => Runs(command, "pg_rewind")),
            _ => host.Find(command => Runs(command, "postgres")),
        };
        return found.Count > 0 ? found[0] : null;
    }

    // The postmaster's children change their titles, so they do not match.
    private static bool Runs(string[] command, string program) =>
        command is [var path, ..] && path == $"{DatabaseSite.Programs}/{program}";
}
