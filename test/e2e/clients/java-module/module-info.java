module shop {
    requires flags.mesh;

    opens shop to
            flags.mesh,
            com.google.gson;
}
