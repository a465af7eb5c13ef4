using Holdfast.Agent.Helpers;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Accounts;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>Runs programs through the leash, as the database's account.</summary>
internal sealed class ServerUnit(PostgresServerOptions options, RuntimeFiles files)
{
    public static readonly TimeSpan ShortLimit = TimeSpan.FromMinutes(1);

    public static readonly TimeSpan StepLimit = TimeSpan.FromDays(20);

    private static readonly TimeSpan KillPoll = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ExitGrace = TimeSpan.FromMilliseconds(500);

    // Root gives away only an empty directory that it reached without a symbolic link.
    private const string CreateDirectories = """
        umask 022; owner=$1; shift
        for directory; do
            mkdir -p -- "$directory" && cd -P -- "$directory" || exit
            if [ "$PWD" = "$directory" ] && [ -z "$(ls -A)" ]; then chown -- "$owner:" . && chmod 700 . || exit; fi
        done
        """;

    /// <summary>Gets the unit for short commands, which must not end with the postmaster.</summary>
    private string ControlUnit => options.Unit + ".control";

    /// <summary>Gets or sets the programs that fit the data directory, once it is known to be ready.</summary>
    public string? Bin { get; set; }

    public RunRequest Request(params string[] command) =>
        new()
        {
            Unit = options.Unit,
            Warrant = options.Warrant,
            User = options.User,
            Command = command,
            Environment = ["LC_ALL=C"],
            Timeout = ShortLimit,
        };

    public Task<RunResult> RunAsync(RunRequest request, CancellationToken cancellationToken) =>
        options
            .Leash.RunAsync(request, cancellationToken)
            .AsEffectOf("start-failed", $"A command of {request.Unit} could not be run");

    /// <summary>Runs a command in the control unit, which stays until <see cref="EndControlAsync"/>.</summary>
    public Task<RunResult> ControlAsync(string[] command, CancellationToken cancellationToken) =>
        RunAsync(Request(command) with { Unit = ControlUnit }, cancellationToken);

    public Task EndControlAsync() => options.Leash.StopAsync(ControlUnit, 0, TimeSpan.Zero, CancellationToken.None);

    public async Task<ControlData> ReadControlAsync(string bin, CancellationToken cancellationToken) =>
        new((await ControlAsync([$"{bin}/pg_controldata", "-D", options.DataDirectory], cancellationToken)).Output);

    public Task StopAsync(int signal, TimeSpan grace, CancellationToken cancellationToken) =>
        options
            .Leash.StopAsync(options.Unit, signal, grace, cancellationToken)
            .AsEffectOf("stop-failed", $"{options.Unit} could not be stopped");

    /// <summary>Returns when the unit is gone, or when its processes only wait for a disk and can run no code any more.</summary>
    public async Task KillAsync(CancellationToken cancellationToken)
    {
        var stop = StopAsync(0, TimeSpan.Zero, cancellationToken);
        for (var pause = ExitGrace; ; pause = KillPoll)
        {
            await await Task.WhenAny(stop, Task.Delay(pause, options.Time, cancellationToken));
            if (stop.IsCompleted || await FindAsync(cancellationToken) is null or { IsKilled: true })
                return;
        }
    }

    public async Task<HeldUnit?> FindAsync(CancellationToken cancellationToken) =>
        (await options.Leash.GetStateAsync(cancellationToken)).Units.FirstOrDefault(held => held.Unit == options.Unit);

    public async Task<MemberAnswer> StepAsync(MemberRequest request, CancellationToken cancellationToken)
    {
        var answer = await TryStepAsync(request, cancellationToken);
        if (answer.Error?.Code == MemberError.DirectoryDenied && Environment.IsPrivilegedProcess)
        {
            var data = options.DataDirectory;
            var create = Request(
                "sh",
                "-c",
                CreateDirectories,
                "sh",
                options.User,
                data,
                data + MemberRequest.SideSuffix
            );
            await RunAsync(create with { User = null }, cancellationToken);
            answer = await TryStepAsync(request, cancellationToken);
        }

        return answer.Error is { Code: HelperError.Unexpected } bug
            ? throw Failed(bug.Message)
            : answer.Require(process =>
                Failed($"exit code {process.ExitCode}: {ResourceFailure.LastLine(process.Output)}")
            );

        HoldfastException Failed(string cause) =>
            new(
                ErrorKind.Unavailable,
                "database.step-failed",
                $"The step '{request.Step}' on '{request.Data}' failed: {cause}",
                $"Check that the account '{options.User}' can run {options.Holdfast[0]}."
            );
    }

    private Task<HelperOutcome<MemberAnswer>> TryStepAsync(MemberRequest request, CancellationToken cancellationToken)
    {
        string[] environment = ["DOTNET_EnableDiagnostics=0"];
        if (Environment.GetEnvironmentVariable("DOTNET_ROOT") is { } runtime)
            environment = [.. environment, $"DOTNET_ROOT={runtime}"];
        var helper = new HelperClient(files.EnsureDirectory())
        {
            Account = Environment.IsPrivilegedProcess ? Account.Find(options.User) : null,
        };
        return helper.CallAsync(MemberHelpers.Step, request, arguments =>
            RunAsync(
                Request([.. options.Holdfast, .. arguments]) with
                {
                    Environment = environment,
                    Timeout = StepLimit,
                },
                cancellationToken
            )
        );
    }
}
