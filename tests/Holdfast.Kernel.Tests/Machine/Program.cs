using System.Reflection;
using System.Text;

namespace Holdfast.Kernel.Tests.Machine;

/// <summary>Runs inside the virtual machine: reads the name of a test, runs its body, answers.</summary>
internal static class Program
{
    /// <summary>What an answer begins with: a kernel may print on any terminal.</summary>
    public const string Answer = "answer:";

    public static async Task Main()
    {
        VirtualMachine.IsInside = true;
        Holdfast.Leash.Tests.Running.RunningLeash.Slowness = 20;
        Say("");
        while (await Console.In.ReadLineAsync() is { Length: > 0 } line)
        {
            try
            {
                var asked = line.Trim().Split(' ');
                var type = Assembly.GetExecutingAssembly().GetType(asked[0], throwOnError: true)!;
                object[] fixtures = type.GetConstructor([]) is null ? [new VirtualMachine()] : [];
                await (Task)type.GetMethod(asked[1])!.Invoke(Activator.CreateInstance(type, fixtures), null)!;
                Say("");
            }
            catch (Exception failed)
            {
                Say(failed.ToString());
            }
        }
    }

    private static void Say(string problem) => Console.WriteLine(Answer + Convert.ToBase64String(Encoding.UTF8.GetBytes(problem)));
}
