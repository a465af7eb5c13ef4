namespace Holdfast.Contracts.Nodes;

/// <summary>What the server of a vault is told of who speaks to it.</summary>
/// <param name="User">The user of a REST server, or the id of a key of S3.</param>
/// <param name="Password">That user's password, or the key's secret.</param>
/// <param name="Region">Of S3: the bucket's region; null for the usual one.</param>
public sealed record VaultLogin(string User, string Password, string? Region = null)
{
    /// <summary>The environment of whoever opens a vault at that place: with its login, or as it is where none is known.</summary>
    /// <param name="logins">The logins that are known, by place.</param>
    public static Func<string, string?> EnvironmentOf(IReadOnlyDictionary<string, VaultLogin> logins, string place, Func<string, string?> environment) =>
        logins.TryGetValue(place, out var login) ? name => login.Variable(name, environment) : environment;

    /// <summary>The login as the <c>NAME=value</c> variables that Holdfast and restic read for a vault.</summary>
    public string[] ToVariables(string vault) => vault.StartsWith("rest:", StringComparison.Ordinal)
        ? [$"RESTIC_REST_USERNAME={User}", $"RESTIC_REST_PASSWORD={Password}"]
        : [$"AWS_ACCESS_KEY_ID={User}", $"AWS_SECRET_ACCESS_KEY={Password}", .. Region is null ? [] : (string[])[$"AWS_DEFAULT_REGION={Region}"]];

    /// <summary>The user alone: what is printed is read by others.</summary>
    public override string ToString() => User;

    // One login is taken whole: half of it with half of another would be neither.
    private string? Variable(string name, Func<string, string?> environment) => name switch
    {
        "RESTIC_REST_USERNAME" or "AWS_ACCESS_KEY_ID" => User,
        "RESTIC_REST_PASSWORD" or "AWS_SECRET_ACCESS_KEY" => Password,
        "AWS_SESSION_TOKEN" => null,
        "AWS_DEFAULT_REGION" or "AWS_REGION" when Region is not null => Region,
        _ => environment(name),
    };
}

/// <summary>PUT /v1/vault-logins: keeps the login for the server of a vault, sealed. Whoever opens that vault for the cluster has it: jobs, restores, looks.</summary>
/// <param name="Vault">The vault: <c>rest:URL</c> or <c>s3:URL</c>, without a login in it.</param>
/// <param name="Login">The login; null forgets the one that there is.</param>
public sealed record VaultLoginPut(string Vault, VaultLogin? Login);
