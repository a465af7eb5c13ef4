using Holdfast.Profile;

/// <summary>The runtime calls this by its name, before <c>Main</c>. See <c>packaging/record-profile</c>.</summary>
internal static class StartupHook
{
    private static JitRecorder? Recorder { get; set; }

    public static void Initialize()
    {
        if (AppContext.GetData("Holdfast.Profile.Directory") is not string directory || !Directory.Exists(directory))
            return;
        Recorder = new(directory);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Thread.Sleep(300); // Events arrive on another thread.
    }
}
