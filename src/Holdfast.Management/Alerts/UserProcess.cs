using System.ComponentModel;
using Holdfast.Linux.Accounts;
using Holdfast.Linux.Processes;

namespace Holdfast.Management.Alerts;

/// <summary>Runs a program as a user with <c>setpriv</c>, in a session of its own with a small clean environment.</summary>
public sealed class UserProcess(TimeProvider time)
{
    /// <summary>Runs it and returns its exit code; 137 when its time was over.</summary>
    /// <exception cref="AlertDeliveryException">It could not be started.</exception>
    public async Task<int> RunAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        var spec = new ProcessSpec(request.Command[0], request.Command.Skip(1))
        {
            User = UserOf(request.User), WorkingDirectory = "/", InheritEnvironment = false, Environment = new Dictionary<string, string?> { ["PATH"] = ProcessSpec.SystemPath },
        };
        var options = new RunOptions { Input = request.Input, ReadOutput = (output, token) => output.CopyToAsync(Stream.Null, token), TimeLimit = request.Timeout, Time = time };
        try
        {
            return (await ProcessRunner.RunAsync(spec, options, cancellationToken)).ExitCode;
        }
        catch (TimeoutException)
        {
            return 137;
        }
        catch (Win32Exception exception)
        {
            throw new AlertDeliveryException($"{request.Command[0]} could not be started as {request.User}: {exception.Message}", permanent: false, exception);
        }
    }

    private static ProcessUser? UserOf(string user) =>
        user == Environment.UserName ? null
        : Account.Find(user) is { } account ? ProcessUser.Of(account)
        : throw new AlertDeliveryException($"user {user} does not exist on this node", permanent: false);
}
