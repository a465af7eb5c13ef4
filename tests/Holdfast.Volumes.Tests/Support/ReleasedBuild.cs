using System.Reflection;
using System.Runtime.Loader;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>Runs a server or a mount of these tests with the libraries of the release.</summary>
internal sealed class ReleasedBuild : AssemblyLoadContext
{
    public const string Command = "released";

    public Task RunProgramAsync(string[] arguments) => (Task)Invoke(typeof(Program), nameof(Program.Main), [arguments]);

    public (IAsyncDisposable Server, Func<Stream, string, Task> Serve) StartServer(string disk, string[] nodes) =>
        ((IAsyncDisposable, Func<Stream, string, Task>))Invoke(
            typeof(ReleasedBuild),
            nameof(StartLoadedServer),
            [disk, nodes]
        );

    /// <summary>Runs in the release's context, so its signature has no type of the product.</summary>
    public static (IAsyncDisposable, Func<Stream, string, Task>) StartLoadedServer(string disk, string[] nodes)
    {
        VolumeMember[] members = [.. nodes.Select(node => new VolumeMember(node, "1"))];
        var server = VolumeServer.Start(disk, new(members, Console.Error.WriteLine) { HasFormat3 = true });
        return (server, (stream, node) => server.ServeAsync(stream, new(node, "1")));
    }

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        if (assemblyName.Name is not ("Holdfast.Volumes" or "Holdfast.Linux" or "Holdfast.Errors"))
            return null;

        // From a stream, so that the release's precompiled code is not used with this runtime.
        using var file = File.OpenRead(Path.Join(LastRelease.Directory, $"{assemblyName.Name}.dll"));
        return LoadFromStream(file);
    }

    private object Invoke(Type type, string method, object[] arguments) =>
        LoadFromAssemblyPath(type.Assembly.Location)
            .GetType(type.FullName!)!
            .GetMethod(method)!
            .Invoke(null, arguments)!;
}
