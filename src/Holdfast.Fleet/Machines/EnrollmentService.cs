using System.Collections.Immutable;
using System.Security.Cryptography;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Clones;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Scripts;
using Holdfast.Fleet.Trust;

namespace Holdfast.Fleet.Machines;

/// <summary>Creates and redeems enrollment tokens, and revokes and deletes machines.</summary>
internal sealed class EnrollmentService(
    MachineRegistry machines,
    MultiUseTokenStore tokens,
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
        var name = EntityName.Require(request.Name, request.Count is null ? "machine" : "token");
        if (request.Count is < 1 or > FleetLimits.Machines)
            throw FleetErrors.Invalid($"count: must be from 1 to {FleetLimits.Machines}.");
        if (request is { Count: not null, Replace: true })
            throw FleetErrors.Invalid("replace: a multi-use token never replaces a machine.");
        if (request.Client is not ("holdfast" or "powershell" or "shell"))
            throw FleetErrors.Invalid("client: must be holdfast, powershell or shell.");
        var maxDays = request.Count is null ? 30 : 366;
        if (request.LifetimeSeconds < 1 || request.LifetimeSeconds > maxDays * Day)
            throw FleetErrors.Invalid($"lifetimeSeconds: must be from 1 second to {maxDays} days.");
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
            var expires = time.GetUtcNow().AddSeconds(request.LifetimeSeconds ?? Day);
            if (request.Count is { } count)
            {
                tokens.Add(FleetSecret.Hash(secret), new(name, count, 0, expires, request.Settings ?? new()));
                return new(name, token, expires, command, scriptName, script);
            }

            var machine = machines.Find(name) ?? await machines.CreateAsync(name, vaults.CreateAsync);
            if (request.Replace)
                machine.DiscardDamagedRecord();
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

    public async Task<Machine> EnrollAsync(string secret, string credential, MachineClaims claims)
    {
        if (credential.Length != 64 || !credential.All(char.IsAsciiHexDigit))
            throw FleetErrors.Invalid("credential: must be 64 hexadecimal digits.");
        var (secretHash, credentialHash) = (FleetSecret.Hash(secret), FleetSecret.Hash(credential));
        if (tokens.Find(secretHash) is not null)
            return await EnrollNewAsync(secretHash, credentialHash, claims);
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
                    // A replacement has no backup of its own yet.
                    Jobs = record.Jobs.ToImmutableDictionary(job => job.Key, job => job.Value with { Handled = null }),
                    TrustedAuthorities = null,
                    Identity = MachineIdentity.Of(claims.Ids),
                }
            );
            (machine.LastContact, machine.Claims) = (now, claims);
            machine.Pollers = new(claims.Hostname, now);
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

    /// <summary>The machines and multi-use tokens that would be locked out if the CA were replaced now.</summary>
    public IEnumerable<string> AwaitingAuthority()
    {
        var (hash, now) = (authority.State.PemSha256, time.GetUtcNow());
        var waiting =
            from machine in machines.All
            let record = machine.Record
            where
                machine.Damage is not null
                || (record.CredentialHash is not null && record.TrustedAuthorities != hash)
                || (record.Token is { IsUsed: false } token && now < token.Expires)
            select machine.Name;
        return waiting.Concat(from token in tokens.List() where token.Used < token.Count select $"token {token.Name}");
    }

    public void Dispose() => _gate.Dispose();

    private async Task<Machine> EnrollNewAsync(string secretHash, string credentialHash, MachineClaims claims)
    {
        await _gate.WaitAsync();
        try
        {
            var token = tokens.Find(secretHash) ?? throw TokenRefused();
            if (machines.All.FirstOrDefault(one => one.Record.CredentialHash == credentialHash) is { } enrolled)
            {
                // Either the first response was lost, or an image has the credential of an enrollment that failed.
                var (used, first) = (enrolled.Record.Token, enrolled.Record.Claims);
                return used?.SecretHash == secretHash && first?.Hostname == claims.Hostname && first.Ids == claims.Ids
                    ? enrolled
                    : throw new HoldfastException(
                        ErrorKind.Conflict,
                        "fleet.credential-in-use",
                        "A machine has already enrolled with this computer's credential.",
                        "Run the client's 'leave' or 'uninstall' command, and enroll again."
                    );
            }

            if (token.Used >= token.Count)
                throw TokenRefused();

            // Counted first, so that a crash cannot admit one machine too many.
            var name = FreeName(claims.Hostname);
            tokens.AddUses(secretHash, 1);
            try
            {
                return await machines.CreateAsync(name, vaults.CreateAsync, record =>
                    record with
                    {
                        Settings = token.Settings,
                        Token = new(secretHash, token.Expires, claims.Client, IsUsed: true),
                        CredentialHash = credentialHash,
                        Enrolled = time.GetUtcNow(),
                        Claims = claims,
                        Identity = MachineIdentity.Of(claims.Ids),
                    }
                );
            }
            catch when (machines.Find(name) is null)
            {
                tokens.AddUses(secretHash, -1);
                throw;
            }
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>The host name without its domain, with a number if a machine already has that name.</summary>
    private string FreeName(string hostname)
    {
        const int MaxLength = 63 - 6; // Leaves room for "-10000".
        var label = hostname.Split('.')[0].Take(MaxLength);
        var stem = string.Concat(label.Select(c => char.IsAsciiLetterOrDigit(c) ? char.ToLowerInvariant(c) : '-'));
        stem = stem.Trim('-') is { Length: > 0 } trimmed ? trimmed : "machine";
        var name = stem;
        for (var number = 2; machines.Find(name) is not null; number++)
            name = $"{stem}-{number}";
        return name;
    }

    private static HoldfastException TokenRefused() =>
        new(
            ErrorKind.Forbidden,
            "fleet.token-refused",
            "The enrollment token is unknown, expired or already used.",
            "Create a new token."
        );
}
