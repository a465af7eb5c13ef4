using System.Security.Cryptography;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Scripts;
using Holdfast.Fleet.Trust;

namespace Holdfast.Fleet.Machines;

/// <summary>Creates and redeems enrollment tokens, and revokes and deletes machines.</summary>
internal sealed class EnrollmentService(
    MachineRegistry machines,
    VaultOpener vaults,
    FleetAuthority authority,
    RunService runs,
    TimeProvider time
) : IDisposable
{
    private const int Day = 86_400;
    private readonly SemaphoreSlim _gate = new(1);

    public static void Validate(FleetMachineSettings settings)
    {
        if (settings.Labels?.Count > 32 || settings.Labels?.All(IsLabel) == false)
            throw FleetErrors.Invalid("labels: give at most 32, each of 1 to 63 letters, digits and - _ . = :");
        if (settings.QuotaBytes is < 1 << 20 or > 1L << 60)
            throw FleetErrors.Invalid("quotaBytes: must be from 1 MiB to 1 EiB.");
        if (settings.SilentAfterSeconds is < 1 or > 366 * Day)
            throw FleetErrors.Invalid("silentAfterSeconds: must be from 1 second to 366 days.");

        static bool IsLabel(string? label) =>
            label is { Length: > 0 and < 64 } && label.All(c => char.IsAsciiLetterOrDigit(c) || "-_.=:".Contains(c));
    }

    public async Task<FleetEnrollment> CreateTokenAsync(FleetEnrollmentRequest request, string url)
    {
        var name = EntityName.Require(request.Name, "machine");
        if (request.Client is not ("holdfast" or "powershell" or "shell"))
            throw FleetErrors.Invalid("client: must be holdfast, powershell or shell.");
        if (request.LifetimeSeconds is < 1 or > 30 * Day)
            throw FleetErrors.Invalid("lifetimeSeconds: must be from 1 second to 30 days.");
        Validate(request.Settings ?? new());

        await _gate.WaitAsync();
        try
        {
            var (secret, state) = (RandomNumberGenerator.GetHexString(64, lowercase: true), authority.State);
            var token = $"hff1,{url},{state.Fingerprint},{secret}";
            var (command, scriptName, script) = FleetScripts.Enrollment(
                request.Client,
                token,
                state.Pem,
                request.Restic,
                request.ResticSha256
            );
            var machine = machines.Find(name) ?? await machines.CreateAsync(name, vaults.CreateAsync);
            if (request.Replace)
                machine.DiscardDamagedRecord();
            var expires = time.GetUtcNow().AddSeconds(request.LifetimeSeconds ?? Day);
            machine.Update(record =>
                record.Enrolled is not null && !request.Replace
                    ? throw new HoldfastException(
                        ErrorKind.Conflict,
                        "fleet.machine-exists",
                        $"Machine {name} has already enrolled.",
                        "Choose another name, or confirm with 'replace' that a new machine takes over its backups."
                    )
                    : record with
                    {
                        Token = new(FleetSecret.Hash(secret), expires, request.Client),
                        Settings = request.Settings ?? record.Settings,
                    }
            );
            return new(name, token, expires, command, scriptName, script);
        }
        finally
        {
            _gate.Release();
        }
    }

    public Machine Enroll(string secret, string credential, MachineClaims claims)
    {
        if (credential.Length != 64 || !credential.All(char.IsAsciiHexDigit))
            throw FleetErrors.Invalid("credential: must be 64 hexadecimal digits.");
        var (secretHash, credentialHash) = (FleetSecret.Hash(secret), FleetSecret.Hash(credential));
        var machine = machines.All.FirstOrDefault(one => one.Record.Token?.SecretHash == secretHash);
        lock ((machine ?? throw TokenRefused()).Sync)
        {
            var now = time.GetUtcNow();
            if (machine.Record.Token is not { } token || token.SecretHash != secretHash || now >= token.Expires)
                throw TokenRefused();

            // The same credential again means that the first response was lost.
            if (token.IsUsed)
                return machine.Record.CredentialHash == credentialHash ? machine : throw TokenRefused();

            runs.Interrupt(machine, "The machine was replaced.");
            machine.Update(record =>
                record with
                {
                    Token = token with { IsUsed = true },
                    CredentialHash = credentialHash,
                    IsRevoked = false,
                    Enrolled = now,
                    Claims = claims,
                    Restore = null,
                    TrustedAuthorities = null,
                }
            );
            (machine.LastContact, machine.Claims) = (now, claims);
            machine.Vault.AbortRequests();
            return machine;
        }
    }

    public void Revoke(Machine machine)
    {
        machine.Revoke();
        runs.Interrupt(machine, "The machine was revoked.");
    }

    public static void RequireDeletable(Machine machine)
    {
        if (machine.Damage is not null || machine.Record is { IsRevoked: false, Enrolled: not null })
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.not-revoked",
                $"Machine {machine.Name} is not revoked.",
                "Revoke it first. Nothing was deleted."
            );
        }

        if (machine.Vault.IsInUse || machine.Vault.IsExclusive)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.vault-in-use",
                $"The vault of {machine.Name} is being read, copied or pruned.",
                "Try again later. Nothing was deleted."
            );
        }
    }

    public async Task DeleteAsync(string name)
    {
        string removed;
        await _gate.WaitAsync();
        try
        {
            var machine = machines.Get(name);
            lock (machine.Sync)
            {
                RequireDeletable(machine);
                machine.Revoke();
                removed = machines.Remove(machine);
                _ = machine.Vault.BeginExclusive();
            }
        }
        finally
        {
            _gate.Release();
        }

        Directory.Delete(removed, recursive: true);
    }

    /// <summary>The machines that would be locked out if the CA were replaced now.</summary>
    public IEnumerable<string> AwaitingAuthority()
    {
        var (hash, now) = (authority.State.PemSha256, time.GetUtcNow());
        return from machine in machines.All
            let record = machine.Record
            where
                machine.Damage is not null
                || (record.CredentialHash is not null && record.TrustedAuthorities != hash)
                || (record.Token is { IsUsed: false } token && now < token.Expires)
            select machine.Name;
    }

    public void Dispose() => _gate.Dispose();

    private static HoldfastException TokenRefused() =>
        new(
            ErrorKind.Forbidden,
            "fleet.token-refused",
            "The enrollment token is unknown, expired or already used.",
            "Create a new token."
        );
}
