using System.CommandLine;
using System.Runtime.CompilerServices;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Vaults;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet;

namespace Holdfast.Cli.Fleet;

/// <summary><c>holdfast fleet serve</c>, the process of a <c>fleet-server</c> resource.</summary>
internal static class FleetServeCommand
{
    public static Verb Create()
    {
        var data = Text("--data", "DIR", "Existing directory for the machines and their vaults.", isRequired: true);
        var socket = Text("--socket", "PATH", "The Unix socket for the agent.", isRequired: true);
        var url = Text("--url", "URL", "Where machines reach the server. The default is the first address.");
        var quota = Text("--quota", "SIZE", "The default quota of a machine. The default is 1T.");
        var poll = Text("--poll-interval", "DURATION", "How often machines poll. The default is 1m.");
        var minimum = Text("--minimum-retention", "DURATION", "How long every snapshot is kept. The default is 7d.");
        var blob = Text("--max-blob-size", "SIZE", "The largest blob that the server reads. The default is 64M.");
        var listen = new Option<string[]>("--listen")
        {
            Description = "Where to listen: ADDRESS:PORT.",
            HelpName = "ADDRESS",
            Required = true,
        };
        var verb = new Verb(
            "serve",
            "Run the fleet server (internal; started by the agent).",
            "holdfast fleet serve --data /srv/fleet --listen 10.0.0.5:7410 --socket /run/fleet.sock"
        )
        {
            data,
            listen,
            url,
            socket,
            quota,
            poll,
            minimum,
            blob,
        };
        verb.Hidden = true;
        return verb.Does(
            (run, cancellationToken) =>
            {
                var places = run.Get(listen).Select(VaultServerCommand.Place).ToList();
                var address = Checked(url, run.Get(url));
                if (address is null && !FleetServerLink.IsValidUrl($"https://{places[0]}"))
                    throw new UsageException("option-missing", "A server on all addresses needs --url.");
                var options = new FleetServerOptions
                {
                    DataDirectory = Path.GetFullPath(run.Get(data)!),
                    Socket = Path.GetFullPath(run.Get(socket)!),
                    Listen = places,
                    Url = address is null ? null : new Uri(address),
                };
                if (ByteSize.TryParse(Checked(quota, run.Get(quota)) ?? "", out var bytes))
                    options = options with { QuotaBytes = bytes };
                if (Durations.TryParse(Checked(poll, run.Get(poll)) ?? "", out var interval))
                    options = options with { PollInterval = interval };
                if (Durations.TryParse(Checked(minimum, run.Get(minimum)) ?? "", out var period))
                    options = options with { MinimumRetention = period };
                if (ByteSize.TryParse(Checked(blob, run.Get(blob)) ?? "", out var blobBytes))
                    options = options with { MaxBlobBytes = (int)blobBytes };
                return ServeAsync(options, run, cancellationToken);
            }
        );
    }

    private static Option<string?> Text(string name, string helpName, string description, bool isRequired = false) =>
        new(name)
        {
            Description = description,
            HelpName = helpName,
            Required = isRequired,
        };

    private static string? Checked(Option option, string? text) =>
        text is not null && FleetServerLink.ProblemOf(option.Name[2..], text) is { } problem
            ? throw new UsageException("invalid", $"{option.Name}: {problem}")
            : text;

    // Apart, so that no other command loads ASP.NET Core.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task ServeAsync(FleetServerOptions options, Invocation run, CancellationToken stop)
    {
        var secret = run.Surroundings.Environment(FleetServerLink.SecretVariable);

        // ssh and rclone, which an off-site copy may start, must not inherit it.
        Environment.SetEnvironmentVariable(FleetServerLink.SecretVariable, null);
        await using var server = await FleetServer.StartAsync(options, secret, stop);
        run.Report.Line($"Serving the fleet in {options.DataDirectory} at {server.Url}");
        run.Report.Out.Flush();
        await server.RunAsync(stop);
    }
}
