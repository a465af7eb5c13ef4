using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using Holdfast.Contracts.Http;
using Holdfast.Fleet.Browsing;
using Holdfast.Fleet.Clones;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Trust;
using Holdfast.Hosting;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Backends;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Protocol;

/// <summary>The machine protocol of <c>docs/design/fleet.md</c>.</summary>
internal sealed class MachineEndpoints(FleetServices fleet, ILogger logger)
{
    private const string WaitNotice =
        "This computer may have been rolled back, renamed or cloned. "
        + "Its jobs resume after a few poll intervals, unless another computer polls with its credential.";

    private readonly VaultGateway _gateway = new(fleet.Options, fleet.Vaults);
    private readonly RateLimit _failureLog = new(20, TimeSpan.FromSeconds(10));

    private DateTimeOffset Now => fleet.Options.Time.GetUtcNow();

    public async Task HandleAsync(HttpContext http)
    {
        try
        {
            await RouteAsync(http);
        }
        catch (Exception error)
            when (http.RequestAborted.IsCancellationRequested
                || error is ConnectionResetException or OperationCanceledException
            )
        {
            http.Abort();
        }
        catch (Exception error)
        {
            var (status, code, message) = Describe(error);
            if (status >= 500 && _failureLog.TryTake(Now))
                ServerLog.RequestFailed(logger, UntrustedText.Line(http.Request.Path, 200), error.Message);
            if (http.Response.HasStarted)
            {
                http.Abort();
                return;
            }

            http.Response.Clear();
            http.Response.StatusCode = status;
            if (status == StatusCodes.Status401Unauthorized)
                http.Response.Headers.WWWAuthenticate = "Basic realm=\"fleet\"";
            await WriteAsync(http, $"code {code}\nmessage {UntrustedText.Line(message, 1000)}\n");
        }
    }

    // Only the fleet's own messages are sent. Others name the server's directories.
    private static (int Status, string Code, string Message) Describe(Exception error) =>
        error switch
        {
            BadHttpRequestException bad => (bad.StatusCode, "request.invalid", bad.Message),
            HoldfastException { Code: not ("fleet.record-damaged" or "fleet.record-too-new") } own
                when own.Code.Split('.')[0] is "fleet" or "restore" => (
                ApiProblems.StatusOf(own.Kind),
                own.Code,
                $"{own.Message} {own.Hint}"
            ),
            HoldfastException vault => (RestProtocol.StatusOf(vault.Code), vault.Code, "The vault request failed."),
            _ => (500, "fleet.failed", "The fleet server failed. See its log."),
        };

    private static Task WriteAsync(HttpContext http, string text)
    {
        http.Response.ContentType = "text/plain; charset=utf-8";
        http.Response.ContentLength = Encoding.UTF8.GetByteCount(text);
        return http.Response.WriteAsync(text, http.RequestAborted);
    }

    private static async Task<string> ReadAsync(HttpContext http, int maxBytes)
    {
        NodeApi.AllowBody(http, maxBytes);
        using var reader = new StreamReader(http.Request.Body, Encoding.UTF8);
        return await reader.ReadToEndAsync(http.RequestAborted);
    }

    private static async Task<ILookup<string, string>> ReadKeysAsync(HttpContext http) =>
        (await ReadAsync(http, FleetLimits.MessageBytes))
            .Split('\n')
            .Select(line => line.TrimEnd('\r').Split(' ', 2))
            .Where(parts => parts.Length == 2)
            .ToLookup(parts => parts[0], parts => parts[1]);

    private static MachineClaims ClaimsOf(ILookup<string, string> keys)
    {
        string Claim(string key) => UntrustedText.Line(keys[key].FirstOrDefault() ?? "", FleetLimits.ClaimLength);

        string? Id(string key) => Claim(key) is { Length: > 0 } id ? FleetSecret.Hash(id.ToUpperInvariant()) : null;

        return Claim("os") is not ("linux" or "windows" or "macos")
                ? throw FleetErrors.Invalid("os: must be linux, windows or macos.")
            : Claim("client") is not ("holdfast" or "restic")
                ? throw FleetErrors.Invalid("client: must be holdfast or restic.")
            : new(
                Claim("hostname"),
                Claim("os"),
                Claim("client"),
                Claim("version"),
                keys["allow"].Contains("restores"),
                new(Id("machine-id"), Id("hardware-id")),
                keys["feature"].Contains("vss"),
                keys["feature"].Contains("exclude-cloud-files")
            );
    }

    private async Task RouteAsync(HttpContext http)
    {
        var path = http.Request.Path.Value ?? "";
        switch (http.Request.Method, path.Split('/'))
        {
            case (_, ["", "vaults", var name, ..]):
                await ServeVaultAsync(http, name, path[$"/vaults/{name}".Length..]);
                break;
            case ("GET", ["", "v1", "ca"]):
                await WriteAsync(http, fleet.Authority.State.Pem);
                break;
            case ("GET", ["", "v1", "latest"]):
                await ExchangeAsync(http, () => FindLatestAsync(http), (_, answer) => answer);
                break;
            case ("POST", ["", "v1", "enroll"]):
                await WriteAsync(http, await EnrollAsync(await ReadKeysAsync(http)));
                break;
            case ("POST", ["", "v1", "poll"]):
                await ExchangeAsync(
                    http,
                    () => ReadKeysAsync(http),
                    (machine, keys) => Poll(machine, keys, $"{http.Connection.RemoteIpAddress}")
                );
                break;
            case ("POST", ["", "v1", "runs", var run, "progress"]):
                await ExchangeAsync(
                    http,
                    () => ReadAsync(http, FleetLimits.MessageBytes),
                    (machine, line) => fleet.Runs.ReportProgress(machine, run, line) ? "" : "cancel yes\n"
                );
                break;
            case ("POST", ["", "v1", "runs", var run, "result"]):
                await ExchangeAsync(
                    http,
                    () => ReadAsync(http, FleetLimits.OutputBytes),
                    (machine, output) =>
                    {
                        if (!long.TryParse(http.Request.Query["exit"], CultureInfo.InvariantCulture, out var exitCode))
                            throw FleetErrors.Invalid("exit: must be a number.");
                        fleet.Runs.ReportResult(machine, run, exitCode, output);
                        return "";
                    }
                );
                break;
            default:
                throw new HoldfastException(ErrorKind.NotFound, "fleet.not-found", "There is no such request.");
        }
    }

    private async Task ExchangeAsync<T>(HttpContext http, Func<Task<T>> read, Func<Machine, T, string> handle)
    {
        var machine = Authenticate(http);
        if (!machine.Messages.TryTake(Now))
            throw FleetErrors.TooMany("requests");
        var body = await read();
        string response;
        // Again, because the machine may have been revoked while it sent the body.
        lock (machine.Sync)
            response = handle(Authenticate(http), body);
        await WriteAsync(http, response);
    }

    // Clients take the status 404 for a server without this request, so no snapshot is an empty answer.
    private async Task<string> FindLatestAsync(HttpContext http)
    {
        var (answer, use) = (new MessageWriter(), new SnapshotUse(http.Request.Query["directory"].ToString()));
        try
        {
            var machine = Authenticate(http);
            var id = await LatestArrival.FindAsync(fleet.Vaults, machine, use, Warn, http.RequestAborted);
            return answer.Add("snapshot", id).ToString();
        }
        catch (HoldfastException error) when (error.Code is "snapshot.not-found" or "snapshot.path-not-found")
        {
            return "";
        }

        void Warn(string text) => answer.Add("warning", text);
    }

    private async Task ServeVaultAsync(HttpContext http, string name, string path)
    {
        var machine = Authenticate(http);
        if (name != machine.Name)
            throw new HoldfastException(
                ErrorKind.Forbidden,
                "fleet.forbidden",
                "A machine can use only its own vault."
            );
        using var use = machine.Vault.Enter(http.Abort);
        Authenticate(http); // A revocation before Enter would not have aborted this request.
        await _gateway.ServeAsync(http, machine, path);
    }

    private Machine Authenticate(HttpContext http)
    {
        Span<byte> bytes = stackalloc byte[192];
        if (
            !AuthenticationHeaderValue.TryParse(http.Request.Headers.Authorization, out var header)
            || !header.Scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase)
            || !Convert.TryFromBase64String(header.Parameter ?? "", bytes, out var length)
            || Encoding.UTF8.GetString(bytes[..length]).Split(':') is not [var name, var credential]
            || fleet.Machines.Find(name) is not { } machine
        )
            throw FleetErrors.Unauthenticated();
        if (machine.Record.CredentialHash != FleetSecret.Hash(credential))
            throw machine.Damage is null ? FleetErrors.Unauthenticated() : FleetErrors.MachineDamaged(name);

        // The polls of a clone must not hide that the machine is silent.
        if (http.Request.Path != "/v1/poll")
            machine.LastContact = Now;
        return machine;
    }

    private async Task<string> EnrollAsync(ILookup<string, string> keys)
    {
        var (secret, credential) = (keys["secret"].FirstOrDefault(), keys["credential"].FirstOrDefault());
        var machine = await fleet.Enrollment.EnrollAsync(secret ?? "", credential ?? "", ClaimsOf(keys));
        return new MessageWriter()
            .Add("machine", machine.Name)
            .Add("vault", $"/vaults/{machine.Name}/")
            .Add("password", fleet.Secret.VaultPassword(machine.Record.Id))
            .ToString();
    }

    private string Poll(Machine machine, ILookup<string, string> keys, string address)
    {
        var (claims, token) = (ClaimsOf(keys), keys["poll-token"].Select(PollToken.Parse).FirstOrDefault());
        var (isServed, next) = fleet.Clones.Admit(machine, claims, token, address);
        var authority = fleet.Authority.State;
        var hash = authority.PemSha256;
        var response = new MessageWriter()
            .Add("poll-seconds", (long)fleet.Options.PollInterval.TotalSeconds)
            .Add("ca-sha256", hash)
            .Add("poll-token", next?.ToString());
        if (!isServed)
            return response.Add("notice", WaitNotice).ToString();

        (machine.Claims, machine.LastContact) = (claims, Now);
        var isUpdated = authority.Record.Next is not null && keys["ca-sha256"].Contains(hash);
        if (isUpdated && machine.Record.TrustedAuthorities != hash)
            machine.Update(record => record with { TrustedAuthorities = hash });

        return response + fleet.Runs.Poll(machine);
    }
}
