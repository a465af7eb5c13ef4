using System.Net;
using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Iscsi;

/// <summary>A running <c>holdfast iscsi serve</c> on a free loopback port.</summary>
internal sealed record ServedTarget(TestProcess Program, IPEndPoint Portal)
{
    public static string[] Arguments(string state, params string[] more) =>
        ["iscsi", "serve", "--listen", "127.0.0.1:0", "--iqn", TestTarget.Name, "--state", state, .. more];

    public static async Task<ServedTarget> StartAsync(Workspace workspace, string state, params string[] more)
    {
        var program = workspace.StartHoldfast(Arguments(workspace[state], more));
        await program.WaitForOutputAsync(TestTarget.Name);
        return new(program, IPEndPoint.Parse(program.Output.Split('/')[2]));
    }

    /// <summary>Creates an image that starts with random data.</summary>
    public static string CreateImage(Workspace workspace, string name, long length, int randomBytes = 0)
    {
        var content = new byte[randomBytes];
        new Random(randomBytes).NextBytes(content);
        using var file = File.Create(workspace[name]);
        file.Write(content);
        file.SetLength(length);
        return workspace[name];
    }

    public string Url(int lun = 0, string login = "") => $"iscsi://{login}{Portal}/{TestTarget.Name}/{lun}";

    public TestInitiator LogIn() => new TestInitiator(Portal).LogIn("test");
}
