/** The name is the one that Java derives from the jar's file name. RE2/J has no descriptor, hence the suppression. */
@SuppressWarnings("requires-automatic")
module flags.mesh {
    requires com.google.gson;
    requires java.net.http;
    requires re2j;
    requires static dev.openfeature.sdk;

    exports flagsmesh;
    exports flagsmesh.openfeature;
}
