using System.Text.Json;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Resources.Recoveries;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Runs the phases of <c>holdfast write-back</c> under the leash, in a unit beside the disk's own.</summary>
internal sealed class WriteBackWorker(ResourceContext context)
{
    private static readonly TimeSpan Limit = TimeSpan.FromDays(20);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(2);

    /// <summary>Gets a directory for root only. The disk is mounted in it while files are restored.</summary>
    public string Directory => Path.Join(context.RunDirectory, "write-back", context.Role.Name.Value);

    private string Unit => $"{context.Unit}.write-back";

    private string ProgressFile => $"{Directory}.progress";

    /// <summary>Runs one phase.</summary>
    /// <returns>The command's error; null if it succeeded.</returns>
    /// <exception cref="HoldfastException">Code <c>resource.write-back-failed</c>: it ended without an error message.</exception>
    public async Task<ApiProblem?> RunAsync(string phase, WriteBackOrder order, CancellationToken cancellationToken)
    {
        System.IO.Directory.CreateDirectory(Directory);
        File.SetUnixFileMode(Directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.Delete(ProgressFile);
        var request = new RunRequest
        {
            Unit = Unit,
            Warrant = context.Warrant,
            Command =
            [
                Environment.ProcessPath!,
                "write-back",
                phase,
                "--json",
                $"--order={JsonSerializer.Serialize(order, ApiJson.Default.WriteBackOrder)}",
                $"--directory={Directory}",
                $"--progress-file={ProgressFile}",
                $"--vault={order.Vault}",
                $"--password-file={order.PasswordFile}",
                "--retry-lock=40m",
            ],
            Environment = await RecoveryResource.FindSecretsAsync(
                context,
                order.Vault,
                order.PasswordFile,
                cancellationToken
            ),
            Timeout = Limit,
        };
        try
        {
            var result = await ReportProgressAsync(
                context.Leash.RunAsync(request, cancellationToken),
                cancellationToken
            );
            return result is { ExitCode: 0, TimedOut: false } ? null : ProblemOf(result);
        }
        finally
        {
            await StopAsync();
        }
    }

    /// <summary>Kills the worker, including one that an earlier agent started.</summary>
    public Task StopAsync() => context.Leash.StopAsync(Unit, SignalNames.Kill, TimeSpan.Zero, CancellationToken.None);

    private static ApiProblem ProblemOf(RunResult result)
    {
        try
        {
            if (
                JsonSerializer.Deserialize(result.Output.TrimEnd().Split('\n')[^1], ApiJson.Default.ApiProblem) is
                { Code: not null } problem
            )
                return problem;
        }
        catch (JsonException)
        {
            // It was killed, or it crashed.
        }

        throw ResourceFailure.Of(
            "write-back-failed",
            $"The write-back exited with code {result.ExitCode}: {ResourceFailure.LastLine(result.Output)}."
        );
    }

    private async Task<RunResult> ReportProgressAsync(Task<RunResult> run, CancellationToken cancellationToken)
    {
        while (await Task.WhenAny(run, Task.Delay(ProgressInterval, context.Time, cancellationToken)) != run)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (File.Exists(ProgressFile) && File.ReadAllText(ProgressFile) is { Length: > 0 } progress)
                context.ReportWaiting(progress);
        }

        return await run.AsEffectOf("write-back-failed", "The write-back could not be started");
    }
}
