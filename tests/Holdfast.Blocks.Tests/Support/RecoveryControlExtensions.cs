using System.Diagnostics;
using System.Net.Sockets;
using Holdfast.Contracts.Recoveries;

namespace Holdfast.Blocks.Tests.Support;

internal static class RecoveryControlExtensions
{
    /// <summary>Returns the status of every recovery, however slow the machine is.</summary>
    public static async Task<IReadOnlyList<RecoveryStatus>> ListAsync(
        this RecoveryControl control,
        CancellationToken cancellationToken
    )
    {
        RecoverySurvey? survey = null;
        await Wait.UntilAsync(
            async () => (survey = await control.SurveyAsync(TimeProvider.System, cancellationToken)).Unresponsive is [],
            "every recovery to reply"
        );
        return survey!.Running;
    }

    /// <summary>Kills the recoveries that still listen. One that detached is in no process tree of the test.</summary>
    public static void KillAll(this RecoveryControl control)
    {
        const int SocketLevel = 1,
            PeerCredentials = 17;
        if (!Directory.Exists(control.SocketDirectory))
            return;
        foreach (var path in Directory.GetFiles(control.SocketDirectory, "*.sock"))
        {
            try
            {
                using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                socket.Connect(new UnixDomainSocketEndPoint(path));
                var credentials = new byte[12];
                socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
                using var server = Process.GetProcessById(BitConverter.ToInt32(credentials));
                if (server.Id <= 0 || server.Id == Environment.ProcessId)
                    continue;
                server.Kill();

                // Its socket closes when it has ended, even if nobody reaps it.
                socket.Poll(Wait.Limit, SelectMode.SelectRead);
            }
            catch (Exception error) when (error is SocketException or ArgumentException)
            {
                // It has ended.
            }
        }
    }
}
