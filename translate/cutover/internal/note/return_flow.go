package note

const LaterReturnFlow = "This move also needs a return flow. Its steps are shown once the resource is applied."
