using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Trust;

namespace Holdfast.Fleet.Clones;

/// <summary>Keeps a machine's jobs from other computers that have its credential, and records those.</summary>
internal sealed class CloneGuard(FleetServerOptions options, RunService runs)
{
    private const int MaxClones = 20;
    private static readonly TimeSpan Shown = TimeSpan.FromDays(1);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromHours(1);

    public static List<FleetClone> RecentClones(MachineRecord record, DateTimeOffset now) =>
        [
            .. from known in record.Identity?.Clones ?? []
            where !record.IsRevoked && now - known.Details.LastSeen < Shown
            select known.Details,
        ];

    /// <summary>Decides whether a poll may get a job. The caller holds the machine's lock.</summary>
    /// <param name="token">Null for a client of an earlier release.</param>
    /// <exception cref="HoldfastException"><c>fleet.clone</c>.</exception>
    public (bool IsServed, PollToken? Next) Admit(
        Machine machine,
        MachineClaims claims,
        PollToken? token,
        string address
    )
    {
        var (now, ids) = (options.Time.GetUtcNow(), claims.Ids ?? new());
        if (token?.Generation > IdentityOf(machine).Generation)
        {
            // The record was restored from a time before this computer was accepted.
            Save(machine, MachineIdentity.Of(ids, token.Generation));
            machine.Pollers = new(claims.Hostname, now);
        }

        var identity = IdentityOf(machine);
        if (identity.Ids.Contradicts(ids))
            throw Refuse(IdOf($"{ids.Machine}/{ids.Hardware}"));
        if (token is not null && identity.Clones.Exists(known => known.Details.Id == token.Chain))
            throw Refuse(token.Chain);

        var (verdict, next) = token is null
            ? (machine.Pollers.PollWithoutToken(claims.Hostname, now, GraceOf(claims)), null)
            : machine.Pollers.Poll(claims.Hostname, token, identity.Generation, now, GraceOf(claims));
        if (verdict == PollVerdict.Clone)
            throw Refuse(token?.Chain ?? IdOf(claims.Hostname));
        if (verdict == PollVerdict.Serve && identity.Ids.CompletedBy(ids) != identity.Ids)
            Save(machine, identity with { Ids = identity.Ids.CompletedBy(ids) });
        return (verdict == PollVerdict.Serve, next);

        HoldfastException Refuse(string id)
        {
            Remember(machine, new(new(id, claims.Hostname, address, now), ids));
            return new HoldfastException(
                ErrorKind.Conflict,
                "fleet.clone",
                $"This computer gets no jobs, because it appears to be a clone of machine {machine.Name}.",
                "Enroll a clone under its own name. If this is the real machine, run on a cluster node: "
                    + $"holdfast fleet accept {machine.Name} {id}"
            );
        }
    }

    public string Accept(Machine machine, string id)
    {
        lock (machine.Sync)
        {
            var (identity, now) = (IdentityOf(machine), options.Time.GetUtcNow());
            var clone = RecentClones(machine.Record, now).Find(one => one.Id == id)
                ?? throw FleetClone.NotFound(machine.Name, id);
            var known = identity.Clones.First(one => one.Details == clone);
            var hadRestore = machine.Record.Restore is not null;
            runs.Interrupt(machine, "Another computer was accepted as this machine.");
            runs.WithdrawRestore(machine);
            Save(machine, new(known.Ids, identity.Generation + 1, identity.Clones.Remove(known)));

            // A clone with other IDs never got a chain of its own, so it still presents the owner's.
            if (identity.Ids.Contradicts(known.Ids))
                machine.Pollers = new(clone.Hostname, now);
            else
                machine.Pollers.ReplaceOwner(clone.Hostname, now);
            return $"Clone {id} is now machine {machine.Name}, and gets its jobs from its next poll."
                + (hadRestore ? " The waiting restore was cancelled." : "");
        }
    }

    private static MachineIdentity IdentityOf(Machine machine) => machine.Record.Identity ?? MachineIdentity.Of(null);

    private static string IdOf(string text) => FleetSecret.Hash(text)[..PollToken.ChainLength];

    private static void Save(Machine machine, MachineIdentity identity) =>
        machine.Update(record => record with { Identity = identity });

    // Each entry is rewritten at most once an hour, however many clones poll.
    private static void Remember(Machine machine, KnownClone seen)
    {
        var identity = IdentityOf(machine);
        var replaced = identity.Clones.Find(one => one.Details.Id == seen.Details.Id)
            ?? (identity.Clones.Count < MaxClones ? null : identity.Clones[0]);
        if (replaced is null || seen.Details.LastSeen - replaced.Details.LastSeen >= SaveInterval)
            Save(machine, identity with { Clones = identity.Clones.RemoveAll(one => one == replaced).Add(seen) });
    }

    // The scripts poll every five minutes, whatever the server's interval is.
    private TimeSpan GraceOf(MachineClaims claims) =>
        TimeSpan.FromMinutes(3 * (claims.Client == "restic" ? 5 : Math.Max(1, options.PollInterval.TotalMinutes)));
}
