using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Holdfast.Profile;

/// <summary>Writes crossgen2's list of methods to compile: an assembly whose code loads the token of each.</summary>
internal static class MibcFile
{
    public static void Write(string path, IEnumerable<MethodReference> methods)
    {
        using var assembly = AssemblyDefinition.CreateAssembly(new("Profile", new()), "Profile", ModuleKind.Dll);
        var module = assembly.MainModule;
        var references = methods.Select(method => module.ImportReference(method)).ToList();

        var group = AddMethod(module, "Methods");
        foreach (var reference in references)
        {
            group.Emit(OpCodes.Ldtoken, reference);
            group.Emit(OpCodes.Pop);
        }

        // A group is read if the assemblies that it names are in the version bubble.
        var index = AddMethod(module, "AssemblyDictionary");
        index.Emit(OpCodes.Ldstr, "System.Private.CoreLib;");
        index.Emit(OpCodes.Ldtoken, group.Body.Method);
        index.Emit(OpCodes.Pop);
        assembly.Write(path);
    }

    private static ILProcessor AddMethod(ModuleDefinition module, string name)
    {
        var method = new MethodDefinition(
            name,
            MethodAttributes.Public | MethodAttributes.Static,
            module.TypeSystem.Void
        );
        module.GetType("<Module>").Methods.Add(method);
        return method.Body.GetILProcessor();
    }
}
